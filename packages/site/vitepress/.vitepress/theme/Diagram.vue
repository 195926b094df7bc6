<script>
import mermaidUrl from '@mermaid-js/tiny/dist/mermaid.tiny.js?url';

let loading;

/** Mermaid's prebuilt file is a classic script. Bundling its modules instead would slow every build. */
function loadMermaid() {
  loading ??= new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement('script'), { src: mermaidUrl, onload, onerror }));
  });
  return loading.then(() => window.mermaid);
}
</script>

<script setup>
import { useData } from 'vitepress';
import { onMounted, onUnmounted, ref, useId, watch } from 'vue';

const props = defineProps({ text: String });
const { isDark } = useData();
const id = useId();
const element = ref();
const svg = ref();
const isNear = ref(false);
let observer;

// Mermaid is 3 MB, and the overview has a diagram near its end. It loads once the reader is a screen away.
onMounted(() => {
  observer = new IntersectionObserver((entries) => (isNear.value ||= entries.at(-1).isIntersecting), {
    rootMargin: '100%',
  });
  observer.observe(element.value);
});
onUnmounted(() => observer.disconnect());
watch([isNear, isDark, () => props.text], () => isNear.value && draw());

async function draw() {
  // Mermaid measures the labels, so their font must have loaded.
  const [mermaid] = await Promise.all([loadMermaid(), document.fonts.ready]);
  const theme = isDark.value ? 'dark' : 'neutral';
  mermaid.initialize({ startOnLoad: false, theme, look: 'classic', fontFamily: 'inherit' });
  svg.value = (await mermaid.render(`${id}-${theme}`, props.text)).svg;
}
</script>

<template>
  <div ref="element" class="diagram">
    <div v-if="svg" v-html="svg" />
    <pre v-else>{{ text }}</pre>
  </div>
</template>
