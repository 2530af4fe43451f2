<script setup lang="ts">
import { onBeforeUnmount, ref, watchEffect } from 'vue'
import Icon from '../../ui/Icon.vue'
import { release } from '../../wire/http'
import type { TimelineFile } from '../../wire/types'
import type { Source } from '../source'

/** An attachment: a picture, a player or a link. */
const props = defineProps<{ file: TimelineFile; source: Source; large?: boolean }>()
const [address, broken] = [ref<string>(), ref(false)]
watchEffect(() => {
  if (props.file.ref) props.source.address(props.file).then((a) => { address.value = a }, () => { broken.value = true })
})
onBeforeUnmount(() => release(address.value))
const is = (type: string) => props.file.type.startsWith(`${type}/`) && !broken.value
</script>

<template>
  <small v-if="!file.ref || (broken && !address)" class="warn">{{ $t('review.no_file', { name: file.name }) }}</small>
  <a v-else-if="address && is('image')" :href="address" target="_blank" rel="noopener">
    <img :src="address" :alt="file.name" :class="{ large }" loading="lazy" @error="broken = true" />
  </a>
  <video
    v-else-if="address && is('video')" :src="address" :class="{ large }" controls preload="metadata"
    @error="broken = true"
  ></video>
  <audio v-else-if="address && is('audio')" :src="address" controls preload="none"></audio>
  <a v-else-if="address" :href="address" :download="file.name" target="_blank" rel="noopener">
    <Icon name="clip" /> {{ file.name }}
  </a>
</template>

<style scoped>
img, video { display: block; max-width: 9rem; max-height: 5rem; border-radius: var(--round); }
.large { max-width: 18rem; max-height: 11rem; }
audio { height: 2rem; max-width: 100%; }
</style>
