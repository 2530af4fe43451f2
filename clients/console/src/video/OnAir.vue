<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useConference } from '../conference/store'
import { useRecord } from '../record/store'
import Icon from '../ui/Icon.vue'
import { explain } from '../ui/fault'
import { toast } from '../ui/toast'
import { go, isShown } from '../ui/view'
import type { Film } from './film'
import { filmFault, useFilm } from './film'

/** Shows on every page that others see or hear this desk, with a button to end it. */
const film = useFilm()
const conference = useConference()
const record = useRecord()
const { t } = useI18n()
const switchCamera = () => film.turn().catch((err: unknown) => toast(filmFault('camera', err), 'error'))
/** Says who sees a film (this desk's camera or screen), or why it isn't being sent. */
function audienceText(f: Film): string {
  if (f.fault) return t('video.film.waiting', { why: explain(f.fault) })
  if (f.groups.length) return t('video.film.seen_by', { groups: f.groups.map(record.nameOf).join('、') })
  return t('video.film.dispatchers_only')
}
</script>

<template>
  <div
    v-if="conference.mic && conference.now && !isShown('conference')" class="onair night" role="status"
    data-testid="onair-mic"
  >
    <Icon name="mic" /><b>{{ $t('conference.mic_open_there') }}</b><span class="grow">{{ conference.now.name }}</span>
    <button class="small" data-testid="onair-mic-stop" @click="conference.openMic(false)">{{ $t('conference.mic_shut') }}</button>
    <button class="small" @click="go('conference')">{{ $t('conference.back') }}</button>
  </div>
  <div v-for="f in film.films.values()" :key="f.what" class="onair night" role="status" :data-testid="`onair-${f.what}`" :data-source="f.source">
    <Icon name="camera" /><b>{{ $t(`video.film.${f.what}_on`) }}</b>
    <span class="grow">
      {{ audienceText(f) }}
    </span>
    <button v-if="f.what === 'camera' && film.several" class="small" data-testid="onair-turn" @click="switchCamera">{{ $t('video.film.turn') }}</button>
    <button class="small" :data-testid="`onair-${f.what}-stop`" @click="film.stop(f.what)">{{ $t('video.film.stop') }}</button>
  </div>
</template>

<style scoped>.onair { display: flex; gap: .6rem; align-items: center; padding: .2rem .8rem; background: var(--air); color: var(--air-ink); }</style>
