<script setup lang="ts">
import { computed } from 'vue'
import { alertWords } from '../alerts/words'
import { useFloor } from '../floor/store'
import { useLink } from '../session/link'
import WayLines from '../thin/WayLines.vue'
import { stamp } from '../ui/time'
import { useAccount } from './account'
import { useEmergency } from './emergency'
import EmergencyWords from './EmergencyWords.vue'
import HelpNumbers from './HelpNumbers.vue'
import { takerOf } from './matter'
import { useOutbox } from './outbox/store'
import { useRescue } from './rescue'
import RescueState from './RescueState.vue'
import ShutOut from './ShutOut.vue'
import { words } from './words'

/** How far this phone's call for help has come. `emergency.left` is the seconds left to undo it. */
const [account, emergency, floor, link] = [useAccount(), useEmergency(), useFloor(), useLink()]
const rescue = useRescue()
/**
 * `belowAlert`: below somebody else's alert, these lines could be taken for its state. `covered`: below anything that
 * asks for a confirmation, "I am safe" could be taken for that. `roomy`: there is room for words.
 */
const props = defineProps<{ belowAlert?: boolean; covered?: boolean; roomy?: boolean }>()
/** A time without its seconds. */
const minute = (ms = 0) => stamp(ms).slice(0, -3)
const state = computed(() => emergency.progress?.state
  ?? ({ waiting: 'sent', taken: 'confirmed', ended: undefined } as const)[emergency.matter?.state ?? 'ended'])
const results = computed(() => {
  const { cleared, matter } = emergency
  if (state.value || !cleared || props.belowAlert) return []
  const all = matter?.results?.filter((r) => r.by !== account.phone?.user) ?? []
  if (!all.length) return [{ name: undefined, text: cleared.result }]
  return all.map((r) => ({ name: matter?.names[r.by], text: r.text }))
})
const text = computed(() => {
  const w = words.value.alarm
  if (emergency.undoing) return w.undoing
  switch (state.value) {
    case 'unreachable': return alertWords.value.nobody + alertWords.value.call
    case 'waiting': return link.up ? w.leaves : w.waits
    case 'sent': return w.sent
    case 'confirmed': {
      const name = takerOf(emergency.matter)
      return w.taken(name, minute((name ? emergency.matter?.taken_at : undefined) ?? emergency.progress?.at))
    }
    default:
      if (props.belowAlert) return ''
      if (emergency.undone) return w.undone
      return emergency.cleared ? w.cleared(results.value[0].name, minute(emergency.cleared.cleared_at)) : ''
  }
})
const isOpen = computed(() => !!state.value && !emergency.undoing)
const overdue = computed(() => emergency.overdue && !emergency.safety)
const maySaySafe = computed(() => isOpen.value && state.value !== 'unreachable' && !emergency.safety && !props.covered)
const unsent = computed(() => state.value === 'unreachable' || (state.value === 'waiting' && !link.up))
const supportUnsent = computed(() =>
  !link.up && useOutbox().waiting.some(({ task }) => task.kind === 'status' && task.activity === 'needs_support'))
function close(): void {
  emergency.cleared = undefined
  void emergency.end()
}
</script>

<template>
  <ShutOut v-if="account.disabled" />
  <div
    v-else-if="text || floor.emergencyTalks.size" class="raised" :class="state ?? 'over'" role="alert" data-testid="sos"
    :data-delivery="state"
  >
    <b v-if="text" data-testid="sos-state">{{ belowAlert ? words.alarm.own : '' }}{{ text }}</b>
    <WayLines v-if="state === 'sent'" :of="emergency.openAlert?.id" />
    <small v-if="overdue && !unsent">{{ words.alarm.overdue }}</small>
    <HelpNumbers v-if="unsent || overdue" />
    <template v-for="(r, i) in results" :key="i">
      <p v-if="r.text" data-testid="sos-result">{{ words.alarm.result }}{{ r.text }}</p>
    </template>
    <p v-if="isOpen && emergency.safety" data-testid="sos-safety" :data-safety="emergency.safety">
      {{ words.alarm.safety[emergency.safety] }}<small v-if="roomy">{{ words.alarm.unsafe }}</small>
    </p>
    <EmergencyWords v-if="roomy && isOpen" />
    <div v-if="emergency.left || maySaySafe" class="answers">
      <button v-if="emergency.left" data-testid="undo" @click="emergency.undo()">
        {{ emergency.left === Infinity ? words.alarm.remove : words.alarm.undo(emergency.left) }}
      </button>
      <button v-if="maySaySafe" data-testid="safe" @click="emergency.saySafe()">{{ words.alarm.safe }}</button>
    </div>
    <button v-else-if="!state && (emergency.cleared || floor.emergencyTalks.size)" data-testid="sos-close" @click="close">
      {{ emergency.cleared ? words.urgent.dismiss : words.alarm.end }}
    </button>
  </div>
  <div v-else-if="supportUnsent" class="raised" role="alert" data-testid="support-unsent">
    {{ words.status.unsent }}<HelpNumbers />
  </div>
  <RescueState v-else-if="rescue.helping.length || rescue.ended.length" />
</template>
