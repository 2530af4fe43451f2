<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useCard } from '../card/store'
import { usePolled } from '../roster/polled'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import VerdictBar from '../ui/VerdictBar.vue'
import { post, query } from '../wire/http'
import type { PersonReach, Reachability } from '../wire/types'
import TestResult from './TestResult.vue'

/** Before the storm: the people whom nothing reaches, and test calls and texts. */
const ROWS = 100
const media = ['call', 'text'] as const
type Medium = typeof media[number]
const filters = {
  all: () => true, unreachable: (p: PersonReach) => !!p.obstacle,
  duty: (p: PersonReach) => !!p.duty, unproved: (p: PersonReach) => !p.proved,
}
const { t } = useI18n()
const card = useCard()
const [text, filter, shown] = [ref(''), ref<keyof typeof filters>('all'), ref(ROWS)]
const { data, failed, load } =
  usePolled<Reachability>(() => '/reachability' + query({ q: text.value }), (last) => (last?.testing ? 3000 : 15000))
const people = computed(() => (data.value?.people ?? []).filter(filters[filter.value]))
watch([text, filter], () => { shown.value = ROWS })
const level = computed(() => {
  if (data.value?.unreachable) return 'bad'
  return data.value?.total && data.value.proved === data.value.total ? 'good' : 'warn'
})
const reachedBy = (m: Medium) => people.value.filter((p) => p.means?.includes(m))
/** The latest test, and the last one with a result if that is another. */
function testsOf(p: PersonReach, m: Medium) {
  const tests = (p.tests ?? []).filter((x) => x.means === m)
  return tests.filter((x, i) => !i || x === tests.find((y) => y.outcome && y.outcome !== 'dropped'))
}
const test = (means: Medium, whom: PersonReach[]) => attempt(async () => {
  const question = t(`reachability.ask_${means}`, { n: whom.length })
  if (whom.length > 1 && !await ask(question, t(`reachability.${means}`))) return
  await post('/reach-tests', { means, units: whom.map((p) => p.unit) })
  await load()
})
const stop = () => attempt(() => post('/reach-tests/stop').then(load))
</script>

<template>
  <div class="col" data-testid="reachability-page">
    <VerdictBar
      :id="level" :level="level" :title="$t('reachability.title')" :failed="failed"
      :text="data && $t('reachability.counts', { ...data })"
    />
    <div class="row">
      <div class="segments">
        <button
          v-for="(_, f) in filters" :key="f" :class="{ on: f === filter }" :aria-pressed="f === filter"
          @click="filter = f"
        >
          {{ $t(`reachability.filter.${f}`) }}
        </button>
      </div>
      <input v-model.lazy="text" class="grow" :placeholder="$t('reachability.find')" :aria-label="$t('ui.search')" />
      <button v-if="data?.testing" class="danger" @click="stop">
        {{ $t('reachability.stop', { n: data.testing }) }}
      </button>
      <button v-for="m in media" :key="m" :disabled="!reachedBy(m).length" @click="test(m, reachedBy(m))">
        {{ $t(`reachability.all_${m}`, { n: reachedBy(m).length }) }}
      </button>
    </div>
    <p v-if="data?.people && data.total > data.people.length" class="warn">{{ $t('reachability.cut') }}</p>
    <div class="panel">
      <table>
        <thead><tr><th v-for="h in ['who', 'ways', ...media]" :key="h">{{ $t(`reachability.${h}`) }}</th></tr></thead>
        <tbody>
          <tr v-for="p in people.slice(0, shown)" :key="p.unit">
            <td>
              <button class="link" @click="card.open(p.unit)">{{ p.name }}</button>
              <div class="dim">{{ p.org }} {{ p.duty }}</div>
            </td>
            <td v-if="p.obstacle" class="bad">✕ {{ $t(`reachability.obstacle.${p.obstacle}`) }}</td>
            <td v-else>{{ p.means?.map((m) => $t(`warnings.means.${m}`)).join('、') }}</td>
            <td v-for="m in media" :key="m">
              <div class="row">
                <button v-if="p.means?.includes(m)" class="small" @click="test(m, [p])">
                  {{ $t(`reachability.${m}`) }}
                </button>
                <div><TestResult v-for="x in testsOf(p, m)" :key="x.id" :test="x" /></div>
              </div>
            </td>
          </tr>
        </tbody>
      </table>
      <button v-if="people.length > shown" @click="shown += ROWS">{{ $t('reachability.more') }}</button>
    </div>
  </div>
</template>
