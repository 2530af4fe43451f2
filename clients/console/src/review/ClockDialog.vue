<script setup lang="ts">
import { computed, reactive, ref } from 'vue'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { del, put } from '../wire/http'
import type { ID, TimelineShare } from '../wire/types'

/** Asks how wrong a gathered site's clock was during the timeline. */
const props = defineProps<{ timeline: ID; share: TimelineShare }>()
const emit = defineEmits<{ close: []; saved: [] }>()
const path = `/timelines/${props.timeline}/clocks/${props.share.site}`
const before = Math.round((props.share.ahead ?? 0) / 1000)
const sign = ref(before < 0 ? -1 : 1)
const size = Math.abs(before)
const parts = reactive({
  d: Math.floor(size / 86400), h: Math.floor(size / 3600) % 24, m: Math.floor(size / 60) % 60, s: size % 60,
})
/** An emptied field holds '', which counts as 0. */
const seconds = computed(() => 86400 * parts.d + 3600 * parts.h + 60 * parts.m + 1 * parts.s)
const save = () => attempt(async () => {
  await put(path, { ahead: sign.value * seconds.value * 1000 })
  emit('saved')
})
const drop = () => attempt(async () => {
  await del(path)
  emit('saved')
})
</script>

<template>
  <Modal :title="$t('review.entered.title', { name: share.name })" @close="emit('close')">
    <form id="review-clock" class="form" @submit.prevent="save">
      <select v-model="sign" :aria-label="$t('review.col.clock')">
        <option :value="1">{{ $t('review.entered.fast') }}</option>
        <option :value="-1">{{ $t('review.entered.slow') }}</option>
      </select>
      <div class="row">
        <label v-for="(_, unit) in parts" :key="unit" class="inline">
          <input v-model.number="parts[unit]" type="number" min="0" max="99999" :data-testid="`clock-${unit}`" />
          {{ $t(`review.entered.${unit}`) }}
        </label>
      </div>
      <small class="dim">{{ $t('review.entered.hint') }}</small>
    </form>
    <template #actions>
      <button v-if="share.entered" @click="drop">{{ $t('review.entered.drop') }}</button>
      <button class="primary" form="review-clock" data-testid="clock-save">
        {{ $t('review.save') }}
      </button>
    </template>
  </Modal>
</template>

<style scoped>input { width: 4rem; }</style>
