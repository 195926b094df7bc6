<script setup>
import Playground from './Playground.vue';
</script>

<template>
  <main>
    <Content class="vp-doc" />
    <Playground shows-logs />
  </main>
</template>

<style scoped>
main {
  --around-playground: 208px;
  max-width: var(--vp-layout-max-width);
  margin: auto;
  padding: 24px var(--page-margin) 64px;
}
</style>
