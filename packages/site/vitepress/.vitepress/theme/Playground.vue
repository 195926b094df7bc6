<script setup>
import { onMounted, onUnmounted, ref } from 'vue';

const props = defineProps({ showsLogs: Boolean });
const element = ref();
const hasFailed = ref(false);
let unmount;

onMounted(async () => {
  if (import.meta.env.SSR) return; // Keeps the playground out of the bundle that prerenders the pages.
  const playground = await import('@conclave/playground').catch(() => null);
  hasFailed.value = playground === null;
  // The reader may have left while the code was loading.
  if (element.value) unmount = playground?.mountPlayground(element.value, props);
});
onUnmounted(() => unmount?.());
</script>

<template>
  <div class="playground">
    <div id="playground-root" ref="element" />
    <p>{{ hasFailed ? 'The playground did not load. Reload the page to try again.' : 'Starting three members…' }}</p>
  </div>
</template>

<style scoped>
/* The placeholder has the size of the playground, so nothing moves when that appears. */
.playground {
  --panel-height: clamp(580px, 100svh - var(--around-playground, 160px), 660px);
}
p {
  display: grid;
  place-content: center;
  height: var(--panel-height);
  padding: 24px;
  border: 1px solid var(--vp-c-divider);
  border-radius: 14px;
  background: var(--vp-c-bg-soft);
  color: var(--vp-c-text-2);
  font-size: 14px;
}
#playground-root:not(:empty) + p {
  display: none;
}
</style>
