<script setup lang="ts">
import { computed, onUnmounted } from 'vue'
import Icon from '../ui/Icon.vue'
import type { ID } from '../wire/types'
import { linksIn, withoutLinks } from './links'
import { useVideo } from './store'
import { useWalls } from './walls'

/** Opens the video sources that a message names. */
const props = defineProps<{ text: string; message: ID }>()
const video = useVideo()
const walls = useWalls()
const sources = computed(() => linksIn(props.text))
const stopRefreshingSources = video.follow()
onUnmounted(stopRefreshingSources)
</script>

<template>
  <p class="row">
    <button v-for="s in sources" :key="s" class="small" :data-testid="`open-${s}`" @click="walls.open(s, video.nameOf(s) || withoutLinks(text), message)">
      <Icon name="camera" /> {{ video.nameOf(s) ? $t('video.open_name', { name: video.nameOf(s) }) : $t('video.open') }}
    </button>
  </p>
</template>
