<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import Modal from '../ui/Modal.vue'
import { explain } from '../ui/fault'
import { toast } from '../ui/toast'
import { post } from '../wire/http'
import type { ID, Num, PictureRequest, Precedence } from '../wire/types'
import { useVideo } from './store'

/**
 * Requests a still or a clip, which arrives as a message when the link allows. since: when the pictures
 * stopped, so that the clip shows what was missed; 0: the last seconds.
 */
const props = defineProps<{ source: ID; name: string; site?: number; since: number; still?: boolean }>()
const emit = defineEmits<{ close: [] }>()
const record = useRecord()
const video = useVideo()
const { t } = useI18n()
/** The clip starts this long before the pictures stopped, to give the viewer some context. */
const LEAD_IN_MS = 2000
/** Clip lengths in seconds; 0 requests a still. */
const lengths = [0, 10, 20, 30, 60]
const levels: Precedence[] = ['routine', 'priority', 'immediate'] // pictures are never more urgent
const info = computed(() => video.sources.get(props.source))
const isOwnSource = computed(() => !info.value?.site)
const isSharedWith = (number: Num) => info.value?.groups?.includes(number)
/** The possible recipients. Another site sends pictures only to groups with which it shares the source. */
const groups = computed(() => record.groupList.filter((g) => isOwnSource.value || isSharedWith(g.number)))
const group = ref<Num>(groups.value.find((g) => isSharedWith(g.number))?.number ?? groups.value[0]?.number ?? 0)
const seconds = ref(props.still ? 0 : 20)
const precedence = ref<Precedence>('routine')
const fault = ref('')

async function submit(): Promise<void> {
  fault.value = ''
  try {
    await post<PictureRequest>(`/video/sources/${props.source}/fetch`, {
      group: group.value, seconds: seconds.value, from: Math.max(0, Math.round(props.since - LEAD_IN_MS)), precedence: precedence.value, site: props.site,
      text: t('video.fetch.text', { name: props.name }),
    })
    toast(t('video.fetch.asked', { group: record.nameOf(group.value) }))
    emit('close')
  } catch (err) { fault.value = explain(err) }
}
</script>

<template>
  <Modal :title="t('video.fetch.title', { name })" @close="emit('close')">
    <form id="fetch" class="form" @submit.prevent="submit">
      <p class="dim">{{ $t('video.fetch.what') }}</p>
      <label class="field">
        <span>{{ $t('video.fetch.length') }}</span>
        <select v-model="seconds" data-testid="fetch-length">
          <option v-for="n in lengths" :key="n" :value="n">{{ n ? $t('video.fetch.seconds', { n }) : $t('video.fetch.still') }}</option>
        </select>
      </label>
      <label v-if="groups.length" class="field">
        <span>{{ $t('video.fetch.to') }}</span>
        <select v-model="group" data-testid="fetch-group"><option v-for="g in groups" :key="g.number" :value="g.number">{{ g.name }}</option></select>
      </label>
      <p v-else class="bad">{{ $t('video.fetch.nobody') }}</p>
      <label class="field">
        <span>{{ $t('precedence.label') }}</span>
        <select v-model="precedence"><option v-for="p in levels" :key="p" :value="p">{{ $t(`precedence.${p}`) }}</option></select>
      </label>
      <p v-if="fault" class="bad" role="alert">{{ fault }}</p>
    </form>
    <template #actions>
      <button @click="emit('close')">{{ $t('ui.cancel') }}</button>
      <button class="primary" form="fetch" data-testid="fetch-ask" :disabled="!group">{{ $t('video.fetch.ask') }}</button>
    </template>
  </Modal>
</template>
