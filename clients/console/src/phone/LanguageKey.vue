<script setup lang="ts">
import { useSettings } from '../ui/settings'
import { words } from './words'

// Its label is the other language's own name, so that somebody who can't read the page finds it.
const settings = useSettings()
const other = () => (settings.locale === 'en' ? 'zh-CN' : 'en')
</script>

<template>
  <button type="button" data-testid="language" :lang="other()" @click="settings.locale = other()">
    {{ words.more.language }}
  </button>
</template>
