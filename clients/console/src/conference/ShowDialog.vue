<script setup lang="ts">
import { computed, ref } from 'vue'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { useVideo } from '../video/store'
import type { Conference, ID, VideoSource } from '../wire/types'
import { useConference } from './store'

/** Lets the chair choose the video sources that the conference sees. */
const props = defineProps<{ conference: Conference }>()
const emit = defineEmits<{ close: [] }>()
const store = useConference()
const video = useVideo()
const text = ref('')
const MAX_LISTED = 40
const matchesText = (s: VideoSource): boolean =>
  [s.name, s.folder, ...(s.numbers ?? [])].join(' ').toLowerCase().includes(text.value.trim().toLowerCase())
const found = computed(() => [...video.sources.values()].filter((s) => s.online && matchesText(s)).slice(0, MAX_LISTED))
const shown = (id: ID) => props.conference.sources.includes(id)
const toggle = (id: ID) => attempt(() => store.act(props.conference, { act: 'show', source: id, on: !shown(id) }))
</script>

<template>
  <Modal :title="$t('conference.show_title')" @close="emit('close')">
    <input v-model="text" class="find" autofocus :placeholder="$t('video.find')" />
    <div class="list">
      <button v-for="s in found" :key="s.id" :class="{ on: shown(s.id) }" @click="toggle(s.id)">
        {{ s.name }} <small class="dim">{{ $t(`video.kind.${s.kind}`) }}</small>
      </button>
      <p v-if="!found.length" class="dim">{{ $t('video.nothing_found') }}</p>
    </div>
  </Modal>
</template>

<style scoped>.find { width: 100%; } .list { display: flex; flex-wrap: wrap; gap: .4rem; margin-top: .6rem; max-height: 50vh; overflow: auto; }</style>
