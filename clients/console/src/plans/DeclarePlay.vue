<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { seenOf } from '../alerts/presses'
import { siteOf } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { post } from '../wire/http'
import type { Alert } from '../wire/types'

/** Gives an alert the exercise's mark. Until a dispatcher does that, every alert outside the script is real. */
const props = defineProps<{ alert: Alert }>()
const { t } = useI18n()
const [record, session] = [useRecord(), useSession()]
const mayJudge = computed(() => !!session.site?.exercise && session.has('exercise') && !props.alert.carries
  && siteOf(props.alert.unit) === session.site.number)
async function declare() {
  const [path, body] = [`/alerts/${props.alert.id}/play`, seenOf(props.alert)]
  const question = t('exercise.play_ask', { who: record.nameOf(props.alert.unit) })
  if (await ask(question, t('exercise.play'), true)) await attempt(() => post(path, body))
}
</script>

<template>
  <div v-if="mayJudge">
    <button class="small" :data-testid="`alert-${alert.id}-play`" @click="declare">{{ $t('exercise.play') }}</button>
  </div>
</template>
