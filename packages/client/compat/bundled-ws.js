// Only bundlers select this file, through the `module` condition, which must point to an ES module.
export { WebSocket } from './load-ws.cjs';
