<script setup lang="ts">
import { computed, ref } from 'vue'
import { attempt } from '../ui/fault'
import DateField from '../ui/DateField.vue'
import Modal from '../ui/Modal.vue'
import { fromField, now, toField } from '../ui/time'
import { post, put } from '../wire/http'
import type { Timeline } from '../wire/types'

/** Makes the timeline of a period, or changes a timeline's title and span. */
const props = defineProps<{ timeline?: Timeline }>()
const emit = defineEmits<{ close: []; saved: [Timeline] }>()
const old = props.timeline
const title = ref(old?.title ?? '')
const [from, to] = [ref(toField(old?.from ?? now.value - 12 * 3600e3)), ref(old?.to ? toField(old.to) : '')]
const backwards = computed(() => !!to.value && to.value <= from.value)
/** A field starts with whole minutes, so an untouched one keeps its exact time. */
const timeOf = (text: string, before?: number) => (before && toField(before) === text ? before : fromField(text))
const save = () => attempt(async () => {
  const body = { title: title.value, from: timeOf(from.value, old?.from), to: timeOf(to.value, old?.to) }
  emit('saved', await (old ? put<Timeline>(`/timelines/${old.id}`, body) : post<Timeline>('/timelines', body)))
})
</script>

<template>
  <Modal :title="$t(old ? 'review.change' : 'review.new')" @close="emit('close')">
    <form id="review-span" class="form" @submit.prevent="save">
      <label class="field">
        <span>{{ $t('review.name') }}</span><input v-model="title" required maxlength="40" data-testid="review-title" />
      </label>
      <label class="field"><span>{{ $t('review.from') }}</span><DateField v-model="from" seconds required /></label>
      <label class="field"><span>{{ $t('review.to') }}</span><DateField v-model="to" seconds /></label>
      <small v-if="backwards" class="bad">{{ $t('tracks.backwards') }}</small>
      <small v-if="!old" class="dim">{{ $t('review.new_hint') }}</small>
    </form>
    <template #actions>
      <button
        class="primary" form="review-span" :disabled="backwards || !title.trim()" data-testid="review-save"
      >
        {{ $t('review.save') }}
      </button>
    </template>
  </Modal>
</template>
