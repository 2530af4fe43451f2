<script setup lang="ts">
import { computed, onUnmounted, ref, watch } from 'vue'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import Modal from '../ui/Modal.vue'
import Picture from '../video/Picture.vue'
import { find } from '../video/source'
import { useVideo } from '../video/store'
import { useWalls } from '../video/walls'
import type { ID } from '../wire/types'
import { useCalls } from './store'
import { hasVideo, sentNote } from './video'

/** Shows a video call's picture, and lets the dispatcher choose the source that the far end gets. */
const props = defineProps<{ id: ID }>()
const emit = defineEmits<{ close: [] }>()
const MAX_LISTED = 40
const [calls, video, walls] = [useCalls(), useVideo(), useWalls()]
const text = ref('')
onUnmounted(video.follow())

const call = computed(() => calls.live.get(props.id))
const now = computed(() => (call.value && hasVideo(call.value) ? call.value.video : undefined))
watch(now, (v) => { if (!v) emit('close') })
const sent = computed(() => call.value && sentNote(call.value))
const found = computed(() =>
  find([...video.sources.values()].filter((s) => s.online && s.id !== now.value?.source), text.value, () => '', MAX_LISTED))
const show = (source?: ID) => attempt(() => calls.act(props.id, 'show', { source }))
function toWall(source: ID): void {
  walls.open(source)
  emit('close')
}
</script>

<template>
  <Modal :title="$t('calls.video.title', { who: call ? calls.partyOf(call) : '' })" wide @close="emit('close')">
    <p v-if="call?.outside" class="warn"><Icon name="warn" /> {{ $t('calls.video.unverified') }}</p>
    <div v-if="now && sent" class="three">
      <section class="col">
        <h3>{{ $t('calls.video.theirs') }}</h3>
        <div class="screen"><Picture v-if="now.source" :source="now.source" /></div>
        <p :class="{ warn: now.state !== 'on' }">{{ $t(`calls.video.state.${now.state}`) }}</p>
      </section>
      <section class="col">
        <h3>{{ $t('calls.video.ours') }}</h3>
        <div class="screen"><Picture v-if="now.shown" :source="now.shown" /></div>
        <p :class="{ warn: sent.warns }" role="status">{{ sent.text }}</p>
        <p v-if="now.exceeds" class="warn"><Icon name="warn" /> {{ $t('calls.video.exceeds') }}</p>
      </section>
      <section class="col">
        <h3>{{ $t('calls.video.choose') }}</h3>
        <input v-model="text" :placeholder="$t('video.find')" :aria-label="$t('video.find')" />
        <div class="list">
          <button
            v-for="s in found" :key="s.id" :class="{ on: s.id === now.shown }" :aria-pressed="s.id === now.shown"
            :disabled="s.codec === 'h265'" :data-testid="`call-show-${s.id}`" @click="show(s.id)"
          >
            {{ video.nameOf(s.id) }} <small v-if="s.codec === 'h265'">{{ $t('calls.video.why.codec_not_taken') }}</small>
          </button>
          <p v-if="!found.length" class="dim">{{ $t('video.nothing_found') }}</p>
        </div>
      </section>
    </div>
    <template #actions>
      <button :disabled="!now?.source" data-testid="call-to-wall" @click="toWall(now!.source!)">{{ $t('calls.video.to_wall') }}</button>
      <button :disabled="!now?.shown" data-testid="call-show-none" @click="show()">{{ $t('calls.video.stop') }}</button>
    </template>
  </Modal>
</template>

<style scoped>
.three { display: grid; grid-template-columns: minmax(0, 3fr) minmax(0, 3fr) minmax(0, 2fr); gap: 1rem; }
h3, p { margin: 0; }
.screen { height: 12rem; background: var(--film); }
.list { display: grid; gap: .4rem; max-height: 14rem; overflow: auto; } .list button { text-align: left; }
</style>
