<script setup lang="ts">
import { computed, ref } from 'vue'
import CallWhom from '../people/CallWhom.vue'
import GroupOptions from '../groups/GroupOptions.vue'
import PersonName from '../people/PersonName.vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import { stamp } from '../ui/time'
import { post } from '../wire/http'
import type { Num, RollCall, RollEntry } from '../wire/types'

const record = useRecord()
const session = useSession()
const group = ref<Num>(0)
/** How many people are called at once. */
const lines = ref(3)
const units = ref<Num[]>([])
const mobiles = ref(false)

/** The latest roll-call. `watched` holds the roll-calls and orders whose whole list this person may see. */
const last = computed(() => record.watched.filter((r) => !r.order).sort((a, b) => b.start - a.start)[0])
const running = computed(() => !!last.value && !last.value.end)
const entriesIn = (r: RollCall, s: RollEntry['state']) => r.called.filter((e) => e.state === s)
/** People who don't answer come first, because somebody has to look for them. */
const stateOrder: RollEntry['state'][] = ['silent', 'calling', 'waiting', 'answered']
const called = computed(() => [...(last.value?.called ?? [])].sort((a, b) => stateOrder.indexOf(a.state) - stateOrder.indexOf(b.state) || a.unit - b.unit))

async function start() {
  const request = { group: group.value, units: units.value, lines: lines.value, mobiles: mobiles.value || undefined }
  await attempt(() => post('/roll-calls', request))
}
const stop = (r: RollCall) => attempt(() => post(`/roll-calls/${r.id}/stop`, {}))
</script>

<template>
  <section v-if="session.has('admit_call')" class="col" data-testid="roll-call">
    <h2>{{ $t('roll.title') }}</h2>
    <form class="row" @submit.prevent="start">
      <select v-model="group" class="grow" data-testid="roll-group" :aria-label="$t('roll.group')">
        <option :value="0">{{ $t('roll.group') }}</option><GroupOptions :chosen="group" />
      </select>
      <label class="inline">{{ $t('roll.lines') }} <input v-model.number="lines" type="number" min="1" max="50" /></label>
      <button class="primary" data-testid="roll-start" :disabled="!group || !units.length || running">{{ $t('roll.start') }}</button>
    </form>
    <label v-if="group && !running && session.has('dial_out')" class="inline">
      <input v-model="mobiles" type="checkbox" data-testid="roll-mobiles" />{{ $t('lines.roll_mobiles') }}
    </label>
    <CallWhom v-if="group && !running" v-model="units" :group="group" />
    <template v-if="last">
      <div class="row">
        <b class="grow" data-testid="roll-sum">
          {{ record.nameOf(last.group) }} · {{ $t('roll.sum', { answered: entriesIn(last, 'answered').length, all: last.called.length }) }}
        </b>
        <span class="dim">{{ stamp(last.start) }} {{ last.end ? $t(`roll.end.${last.cause ?? 'done'}`) : $t('roll.running') }}</span>
        <button v-if="running" class="small" @click="stop(last)">{{ $t('roll.stop') }}</button>
      </div>
      <p v-if="called.some((e) => e.absent)" class="warn" data-testid="roll-not-called">{{ $t('roll.instead') }}</p>
      <ul class="called">
        <li v-for="e in called" :key="e.unit" :data-state="e.state">
          <PersonName class="grow" :unit="e.unit" />
          <span v-if="e.absent" class="warn">{{ $t('roll.not_called') }}</span>
          <span v-else-if="last.end && e.state === 'waiting'" class="warn">{{ $t('roll.cut_off') }}</span>
          <span v-else :class="{ good: e.state === 'answered', bad: e.state === 'silent', dim: e.state === 'waiting' }">{{ $t(`roll.state.${e.state}`) }}</span>
        </li>
      </ul>
    </template>
    <p v-else class="dim">{{ $t('roll.none') }}</p>
  </section>
</template>

<style scoped>
input[type='number'] { width: 4rem; }
.called { list-style: none; margin: 0; padding: 0; max-height: 16rem; overflow: auto; columns: 2; column-gap: 1.2rem; }
.called li { display: flex; gap: .5rem; break-inside: avoid; padding: .1rem 0; }
</style>
