<script setup lang="ts">
import PictureView from './PictureView.vue'
import WriteForm from './WriteForm.vue'

/** The whole page of a partner's account. */
</script>

<template>
  <main class="page screen">
    <h1>{{ $t('partners.screen') }}</h1>
    <div class="panel col grow body">
      <h2 class="sr">{{ $t('partners.shared') }}</h2>
      <PictureView path="/partner/picture">
        <template #group="{ group }"><WriteForm v-if="group.write" :group="group" /></template>
        <template #direct><WriteForm /></template>
      </PictureView>
    </div>
  </main>
</template>

<style scoped>
.screen { height: 100vh; }
h1 { margin: 0; font-size: var(--type-title); }
.body { min-height: 0; padding: var(--space-3); }
</style>
