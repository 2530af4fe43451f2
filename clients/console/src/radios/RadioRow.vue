<script setup lang="ts">
import { computed } from 'vue'
import { ago } from '../map/words'
import { attempt } from '../ui/fault'
import { minute, stamp } from '../ui/time'
import type { Radio, Verb } from '../wire/types'
import { digitsOf } from './number'
import { useRadios } from './store'

/** One radio, with what can be done with it. stale: the list can't be read, so its state isn't known any more. */
const props = defineProps<{ radio: Radio; stale?: boolean }>()
const emit = defineEmits<{ called: [] }>()
const radios = useRadios()
const outcome = computed(() => radios.outcomeOf(props.radio))
const state = computed(() => {
  if (props.stale || props.radio.registered === undefined) return 'unknown'
  return props.radio.registered ? 'registered' : 'left'
})
async function call(): Promise<void> {
  await radios.call(props.radio)
  emit('called')
}
// A command that waits doesn't hold up a call.
const press = (verb: Verb) => (verb === 'call' ? attempt(call) : radios.command(props.radio, verb))
</script>

<template>
  <div class="radio" :data-testid="`radio-${digitsOf(radio)}`">
    <div class="row">
      <b>{{ radio.system }} {{ radio.number }}</b>
      <span class="chip" :class="state === 'registered' && !radio.stunned && !radio.stun_owed ? 'good' : 'dim'">{{ $t(`radios.state.${state}`) }}</span>
      <span v-if="radio.stunned" class="chip warn">{{ $t('radios.stunned') }}</span>
      <span v-if="radio.stun_owed" class="chip warn">{{ $t('radios.stun_owed') }}</span>
      <span class="dim">{{ radio.heard ? $t('radios.heard', { ago: ago(minute - radio.heard) }) : $t('radios.never_heard') }}</span>
    </div>
    <p v-if="radio.place" class="dim" data-testid="radio-place">
      {{ $t('radios.place', { at: stamp(radio.place.at), lat: radio.place.lat.toFixed(5), lon: radio.place.lon.toFixed(5) }) }}
    </p>
    <div class="row">
      <button
        v-for="verb in radios.verbsOf(radio)" :key="verb" class="small" :data-testid="`radio-${verb}`"
        :disabled="verb !== 'call' && outcome?.waiting" @click="press(verb)"
      >
        {{ $t(`radios.verb.${verb}`) }}
      </button>
      <slot></slot>
    </div>
    <p role="status" :class="outcome?.level" data-testid="radio-outcome">
      <template v-if="outcome">{{ stamp(outcome.at) }} {{ outcome.text() }}</template>
    </p>
  </div>
</template>

<style scoped>
.radio { display: flex; flex-wrap: wrap; justify-content: space-between; gap: 0 var(--space-3); width: 100%; }
.row { gap: var(--space-1); padding-bottom: var(--space-1); }
button.small { padding-right: .4em; padding-left: .4em; } /* all five fit on one line of the card */
p { flex: 1 1 100%; margin: 0; overflow-wrap: anywhere; }
</style>
