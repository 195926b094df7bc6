export { type Checkpoint, createDiskImage, type DiskImage } from './disk-image.ts';
export { Driver } from './driver.ts';
