<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { siteOf } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { post } from '../wire/http'
import type { Alert } from '../wire/types'

/** Removes an alert's exercise mark. A dispatcher may have judged wrongly, and older sites mark every alert. */
const props = defineProps<{ alert: Alert }>()
const { t } = useI18n()
const [record, session] = [useRecord(), useSession()]
/** Only the site where an alert was raised can take the mark off. */
const elsewhere = computed(() => siteOf(props.alert.unit) !== session.site?.number)
async function declare() {
  const question = t('exercise.declare_ask', { who: record.nameOf(props.alert.unit) })
  if (await ask(question, t('exercise.declare'), true)) await attempt(() => post(`/alerts/${props.alert.id}/real`))
}
</script>

<template>
  <template v-if="alert.exercise && session.has('exercise')">
    <small v-if="elsewhere">{{ $t('exercise.declare_elsewhere') }}</small>
    <button v-else class="small" :data-testid="`alert-${alert.id}-real`" @click="declare">{{ $t('exercise.declare') }}</button>
  </template>
</template>
