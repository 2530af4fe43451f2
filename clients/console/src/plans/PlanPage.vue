<script setup lang="ts">
import { computed, ref } from 'vue'
import BulletinList from '../bulletins/BulletinList.vue'
import { useSession } from '../session/store'
import EmptyPanel from '../ui/EmptyPanel.vue'
import { attempt } from '../ui/fault'
import { stamp } from '../ui/time'
import { send } from '../wire/http'
import type { Plan, PlanContent } from '../wire/types'
import ExerciseDialog from './ExerciseDialog.vue'
import ExerciseView from './ExerciseView.vue'
import PlanEditor from './PlanEditor.vue'
import PlanView from './PlanView.vue'
import RunBoard from './RunBoard.vue'
import type { Chosen } from './store'
import { usePlans } from './store'
import { levelName } from './words'

// Lists runs, plans and exercises, and shows the chosen one. `store.writes`: the user may change plans.
const store = usePlans()
const session = useSession()
const editing = ref<{ content: PlanContent; plan?: Plan }>()
const beginning = ref(false)
const picker = ref<HTMLInputElement>()
const plans = computed(() => [...store.plans.values()].sort((a, b) => a.content.name.localeCompare(b.content.name, 'zh')))
const past = computed(() => [
  ...[...store.runs.values()].filter((r) => r.ended && !r.exercise).map((r) => ({ kind: 'run' as const, id: r.id, name: r.name, at: r.started })),
  ...[...store.exercises.values()].filter((x) => x.ended).map((x) => ({ kind: 'exercise' as const, id: x.id, name: x.name, at: x.began })),
].sort((a, b) => b.at - a.at))

/** Until somebody chooses, the page shows what is most urgent. */
const shown = computed<Chosen | undefined>(() => {
  const c = store.chosen
  if (c && { run: store.runs, plan: store.plans, exercise: store.exercises }[c.kind].has(c.id)) return c
  if (store.running.length) return { kind: 'run', id: store.running[0].id }
  return plans.value.length ? { kind: 'plan', id: plans.value[0].id } : undefined
})
const isShown = (id: string) => shown.value?.id === id

const edit = (content: () => Promise<PlanContent>) =>
  attempt(async () => { editing.value = { content: await content() } })
const openExample = () => edit(async () => await store.read(await (await send('GET', '/plans/example')).blob()))
async function importFile() {
  const file = picker.value?.files?.[0]
  if (file) await edit(() => store.read(file))
  if (picker.value) picker.value.value = '' // the same file may be chosen again after it is corrected
}
</script>

<template>
  <div class="page plans">
    <aside class="panel scroll col noprint" :aria-label="$t('nav.plans')">
      <template v-if="store.running.length || store.exercise">
        <h3>{{ $t('plans.running') }}</h3>
        <button
          v-for="r in store.running" :key="r.id" class="item" :class="{ on: isShown(r.id) }" :data-testid="`run-${r.id}`"
          @click="store.chosen = { kind: 'run', id: r.id }"
        >
          <span class="level" :class="`l${r.level}`">{{ levelName(r.level) }}</span><span class="grow ellipsis">{{ r.name }}</span>
          <b v-if="store.troubleIn(r)" class="bad">✖ {{ store.troubleIn(r) }}</b>
        </button>
        <button
          v-if="store.exercise" class="item" :class="{ on: isShown(store.exercise.id) }" data-testid="exercise-open"
          @click="store.chosen = { kind: 'exercise', id: store.exercise.id }"
        >
          <span class="grow ellipsis">{{ $t('exercise.mark', { name: store.exercise.name }) }}</span>
        </button>
      </template>
      <h3>{{ $t('plans.plans') }}</h3>
      <button
        v-for="p in plans" :key="p.id" class="item" :class="{ on: isShown(p.id) }" :data-testid="`plan-${p.id}`"
        @click="store.chosen = { kind: 'plan', id: p.id }"
      >
        <span class="grow ellipsis">{{ p.content.name }}</span>
      </button>
      <div v-if="store.writes" class="row">
        <button class="small" data-testid="plan-new" @click="editing = { content: { name: '', steps: [] } }">{{ $t('ui.add') }}</button>
        <button class="small" data-testid="plan-example" @click="openExample">{{ $t('plans.example') }}</button>
        <button class="small" @click="picker?.click()">{{ $t('plans.import') }}</button>
        <input ref="picker" type="file" hidden data-testid="plan-file" @change="importFile" />
      </div>
      <button v-if="session.has('exercise') && !session.site?.exercise && !store.running.length" data-testid="exercise-begin" @click="beginning = true">
        {{ $t('exercise.start') }}…
      </button>
      <BulletinList v-if="store.reads" />
      <h3 v-if="past.length">{{ $t('plans.past') }}</h3>
      <button v-for="x in past" :key="x.id" class="item" :class="{ on: isShown(x.id) }" :data-testid="`past-${x.id}`" @click="store.chosen = x">
        <span class="grow ellipsis">{{ x.kind === 'exercise' ? $t('exercise.mark', { name: x.name }) : x.name }}</span>
        <small class="dim">{{ stamp(x.at).slice(0, 5) }}</small>
      </button>
    </aside>
    <RunBoard v-if="shown?.kind === 'run'" :key="shown.id" :run="store.runs.get(shown.id)!" />
    <ExerciseView v-else-if="shown?.kind === 'exercise'" :key="`x${shown.id}`" :exercise="store.exercises.get(shown.id)!" />
    <PlanView
      v-else-if="shown" :key="`p${shown.id}`" :plan="store.plans.get(shown.id)!"
      @edit="editing = { content: $event, plan: store.plans.get(shown.id) }"
    />
    <EmptyPanel v-else class="panel" icon="flag">{{ $t('plans.none') }}</EmptyPanel>
    <PlanEditor v-if="editing" :content="editing.content" :plan="editing.plan" @close="editing = undefined" />
    <ExerciseDialog v-if="beginning" @close="beginning = false" />
  </div>
</template>

<style scoped>
.plans { display: grid; grid-template-columns: 16rem minmax(0, 1fr); grid-template-rows: minmax(0, 1fr); }
aside { gap: .4rem; } aside > * { flex: none; }
aside h3 { color: var(--dim); margin-top: .3rem; }
.item { display: flex; gap: .4rem; align-items: center; text-align: left; }
.plans :deep(.level) { font-weight: 700; border-radius: .3rem; padding: 0 .4rem; white-space: nowrap; background: var(--raised); color: var(--text); }
.plans :deep(.l4) { background: var(--accent); color: var(--accent-ink); } .plans :deep(.l3) { background: var(--wait-bg); color: var(--wait); }
.plans :deep(.l2) { background: var(--wait); color: var(--wait-ink); } .plans :deep(.l1) { background: var(--bad); color: var(--bad-ink); }
</style>
