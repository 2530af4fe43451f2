<script setup lang="ts">
import { onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { toast } from '../ui/toast'
import { get, put } from '../wire/http'
import type { TrackPolicy } from '../wire/types'

/** Sets how long tracks are kept. */
const { t } = useI18n()
const policy = ref<TrackPolicy>()
onMounted(() => attempt(async () => { policy.value = await get<TrackPolicy>('/track-policy') }))
const save = () => attempt(async () => {
  if (!(await ask(t('tracks.shorten'), t('tracks.save'), true))) return
  policy.value = await put<TrackPolicy>('/track-policy', policy.value)
  toast(t('tracks.saved'))
})
</script>

<template>
  <h2>{{ $t('action.site_tracks') }}</h2>
  <form v-if="policy" class="row" @submit.prevent="save">
    <label class="row">{{ $t('tracks.days') }} <input v-model.number="policy.days" type="number" required /></label>
    <label class="row">{{ $t('tracks.points') }} <input v-model.number="policy.points" type="number" required /></label>
    <button>{{ $t('tracks.save') }}</button>
  </form>
</template>
