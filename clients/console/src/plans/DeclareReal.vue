<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { post } from '../wire/http'
import type { Alert } from '../wire/types'

/** Every alert gets the mark during an exercise, also one from somebody who is really in danger. This takes it off. */
const props = defineProps<{ alert: Alert }>()
const { t } = useI18n()
const [record, session] = [useRecord(), useSession()]
async function declare() {
  const question = t('exercise.declare_ask', { who: record.nameOf(props.alert.unit) })
  if (await ask(question, t('exercise.declare'), true)) await attempt(() => post(`/alerts/${props.alert.id}/real`))
}
</script>

<template>
  <button v-if="alert.exercise && session.has('exercise')" :data-testid="`alert-${alert.id}-real`" @click="declare">
    {{ $t('exercise.declare') }}
  </button>
</template>
