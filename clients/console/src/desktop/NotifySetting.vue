<script setup lang="ts">
import { attempt } from '../ui/fault'
import { useSettings } from '../ui/settings'
import { useNotify } from './store'

/** Switches notifications on, or explains why they aren't possible. */
const notify = useNotify()
const s = useSettings()
</script>

<template>
  <div class="field" data-testid="notify-setting">
    <span>{{ $t('notify.title') }}</span>
    <div v-if="notify.obstacle === 'unasked'"><button data-testid="notify-ask" @click="attempt(notify.ask)">{{ $t('notify.enable') }}</button></div>
    <div v-else-if="!notify.obstacle" class="row">
      <label class="inline"><input v-model="s.notify" type="checkbox" />{{ $t('notify.on') }}</label>
      <button class="small" :disabled="!s.notify" @click="notify.test">{{ $t('notify.test') }}</button>
    </div>
    <small :class="notify.obstacle && notify.obstacle !== 'unasked' ? 'warn' : 'dim'">{{ $t(`notify.why.${notify.obstacle || 'none'}`) }}</small>
  </div>
</template>
