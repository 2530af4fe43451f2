<script setup lang="ts">
import { computed } from 'vue'
import { alertWords } from '../alerts/words'
import { stamp } from '../ui/time'
import { useAccount } from './account'
import EmergencyKey from './EmergencyKey.vue'
import { useEnded } from './ended'
import HelpNumbers from './HelpNumbers.vue'
import { useOutbox } from './outbox/store'
import { words } from './words'

/** Shown when the site refuses this phone. It says what has become of a call for help, and lists numbers to call. */
const [account, ended, outbox] = [useAccount(), useEnded(), useOutbox()]
const text = computed(() => {
  const w = words.value.alarm
  const presses = outbox.items.filter((i) => i.task.kind === 'alert' && i.state !== 'held')
  if (ended.left.calls.some((c) => c.key) || (ended.caller && presses.some((i) => i.state === 'waiting'))) return w.waits
  const failures = [ended.left.refusedAt, ...presses.map((i) => i.at)]
  if (failures.some((at) => at && at >= (ended.raisedAt ?? 0))) return alertWords.value.nobody + alertWords.value.call
  if (ended.raisedAt) return w.ended_sent(stamp(ended.raisedAt).slice(0, -3))
  return ended.caller ? w.ended : w.shut_out
})
</script>

<template>
  <div class="raised" role="alert" data-testid="sos-refused">
    <b>{{ text }}</b>
    <HelpNumbers />
  </div>
  <EmergencyKey v-if="ended.caller && !account.phone" />
</template>
