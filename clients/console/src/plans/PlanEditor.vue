<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { ask } from '../ui/ask'
import { useDraft } from '../ui/draft'
import DraftNote from '../ui/DraftNote.vue'
import { explain } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { post, put } from '../wire/http'
import type { Plan, PlanContent } from '../wire/types'
import { tidy } from './board'
import NamesField from './NamesField.vue'
import StepForm from './StepForm.vue'
import { usePlans } from './store'
import { levels } from './levels'
import { levelName } from './words'

/** Edits a plan. Saving makes a new version of `plan`, or a new plan if that is absent. */
const props = defineProps<{ content: PlanContent; plan?: Plan }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const store = usePlans()
const [{ value: draft }, kept] = useDraft(`plan ${props.plan?.id ?? props.content.name}`, () => {
  const copy = JSON.parse(JSON.stringify(props.content)) as PlanContent
  return { ...copy, roles: copy.roles ?? [], levels: levels.map((level) => copy.levels?.find((l) => l.level === level) ?? { level }) }
}, !!props.plan)
/** The index of the expanded step, or -1. */
const opened = ref(-1)
const failed = ref('')
const ownNames = computed(() => [...draft.roles.map((r) => r.name), ...draft.steps.filter((s) => s.kind === 'group').map((s) => s.title)])

const LOWEST_LEVEL = 4
function add() {
  draft.steps.push({ level: draft.steps.at(-1)?.level || LOWEST_LEVEL, kind: 'message', title: '' })
  opened.value = draft.steps.length - 1
}
function moveUp(i: number) {
  draft.steps.splice(i - 1, 0, ...draft.steps.splice(i, 1))
  opened.value = -1
}
async function save() {
  const content: PlanContent = {
    ...draft, steps: draft.steps.map(tidy), levels: draft.levels.filter((l) => l.trigger || l.signer),
  }
  try {
    const saved = await (props.plan ? put<Plan>(`/plans/${props.plan.id}`, { version: props.plan.version, content }) : post<Plan>('/plans', { content }))
    store.chosen = { kind: 'plan', id: saved.id }
    kept.clear()
    emit('close')
  } catch (err) {
    failed.value = explain(err)
    // Expand the step that the server's error names.
    opened.value = Number(/step (\d+) /.exec(failed.value)?.[1] ?? 0) - 1
  }
}
async function discard() {
  if (kept.changed && !await ask(t('plans.discard_ask'), t('plans.discard'), true)) return
  kept.clear()
  emit('close')
}
</script>

<template>
  <Modal :title="$t(plan ? 'plans.editing' : 'plans.new')" wide @close="emit('close')">
    <DraftNote :draft="kept" />
    <form id="plan-form" class="form" @submit.prevent="save">
      <div class="pair">
        <label class="field"><span>{{ $t('plans.field.name') }}</span><input v-model="draft.name" required maxlength="40" data-testid="plan-name" /></label>
        <label class="field"><span>{{ $t('plans.field.note') }}</span><textarea v-model="draft.note" rows="1" maxlength="2000"></textarea></label>
      </div>
      <details>
        <summary>{{ $t('plans.triggers') }}</summary>
        <div v-for="l in draft.levels" :key="l.level" class="row">
          <b>{{ levelName(l.level) }}</b>
          <input v-model="l.trigger" class="grow" :aria-label="$t('plans.field.trigger')" :placeholder="$t('plans.field.trigger')" />
          <input v-model="l.signer" maxlength="40" :aria-label="$t('plans.field.signer')" :placeholder="$t('plans.field.signer')" />
        </div>
      </details>
      <details :open="!plan">
        <summary>{{ $t('plans.roles', { n: draft.roles.length }) }}</summary>
        <div v-for="(r, i) in draft.roles" :key="i" class="row role">
          <input v-model="r.name" required maxlength="40" :aria-label="$t('plans.field.role')" :placeholder="$t('plans.field.role')" />
          <NamesField v-model="r.to" class="grow" :label="$t('plans.field.to')" />
          <button type="button" class="small" @click="draft.roles.splice(i, 1)">{{ $t('ui.remove') }}</button>
        </div>
        <button type="button" class="small" @click="draft.roles.push({ name: '', to: [] })">{{ $t('plans.add_role') }}</button>
      </details>
      <ol>
        <li v-for="(s, i) in draft.steps" :key="i">
          <div class="row">
            <button
              type="button" class="plain grow head" :aria-expanded="opened === i" :data-testid="`edit-step-${i + 1}`" @click="opened = opened === i ? -1 : i"
            >
              {{ opened === i ? '▾' : '▸' }} {{ levelName(s.level) }} <b>{{ s.title }}</b>
              <span class="dim"> · {{ $t(`plans.kind.${s.kind}`) }} {{ s.to?.join('、') }}</span>
            </button>
            <button type="button" class="small" :disabled="i === 0" @click="moveUp(i)">{{ $t('plans.up') }}</button>
            <button type="button" class="small" @click="draft.steps.splice(i, 1); opened = -1">{{ $t('ui.remove') }}</button>
          </div>
          <StepForm v-if="opened === i" v-model="draft.steps[i]" levelled :own="ownNames" />
        </li>
      </ol>
    </form>
    <template #actions>
      <button data-testid="plan-add-step" @click="add">{{ $t('plans.add_step') }}</button>
      <span class="grow bad" role="alert">{{ failed }}</span>
      <button @click="discard">{{ $t('ui.cancel') }}</button>
      <button class="primary" form="plan-form" :disabled="!draft.steps.length" data-testid="plan-save">
        {{ plan ? $t('plans.save_as', { n: plan.version + 1 }) : $t('ui.save') }}
      </button>
    </template>
  </Modal>
</template>

<style scoped>
.form { max-height: calc(100vh - 21rem); min-height: 12rem; overflow: auto; gap: .5rem; align-content: start; padding: 0 .3rem 2.5rem; }
.pair { display: grid; grid-template-columns: 1fr 2fr; gap: .5rem; }
summary { cursor: pointer; font-weight: 600; } details > * + * { margin-top: .3rem; }
.role :deep(.field > span) { position: absolute; clip-path: inset(50%); }
ol { margin: 0; padding-left: 1.8rem; } li { border-top: 1px solid var(--line); } li > .step { padding-bottom: .6rem; }
.head { text-align: left; overflow: hidden; text-overflow: ellipsis; padding-left: 0; }
</style>
