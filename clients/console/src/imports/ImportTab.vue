<script setup lang="ts">
import { computed, onMounted } from 'vue'
import { useI18n } from 'vue-i18n'
import { inBook } from '../record/find'
import ShadowNote from '../calls/ShadowNote.vue'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import EmptyPanel from '../ui/EmptyPanel.vue'
import Icon from '../ui/Icon.vue'
import type { Import, ImportLine } from '../wire/types'
import AnswerBar from './AnswerBar.vue'
import MissingGroups from './MissingGroups.vue'
import OmittedList from './OmittedList.vue'
import RowQuestion from './RowQuestion.vue'
import { useImports } from './store'
import { columns, say, template } from './words'

const { t } = useI18n()
/**
 * The store of imports. `wrong` is the filter that shows only rows with errors or warnings. `turn` shows the
 * page of rows at a cursor, and `follow` keeps the imports' states fresh.
 */
const imports = useImports()
const session = useSession()
/**
 * The import on the page. Its `sheet` is the file's worksheet; its `sheets` counts account sheets to print.
 * `left` counts the rows with parts that are left to another administrator.
 */
const current = computed(() => imports.current)
/** The part of the list that this administrator may import, if not all of it. */
const ownPart = computed(() => {
  if (!session.has('admin_objects')) return 'users'
  return session.has('admin_users') ? undefined : 'objects'
})
const ready = computed(() => current.value?.state === 'checked' && !current.value.errors && current.value.rows > 0
  && !Object.keys(imports.answers).length) // a changed answer counts only when it is sent
const inProgress = computed(() => current.value?.state === 'running' || current.value?.state === 'waiting')
const flaggedRows = computed(() => (current.value ? current.value.errors + current.value.warned : 0))
/** Whether only answers are missing. The server counts an open question as an error. */
const asks = computed(() => current.value?.state === 'checked' && current.value.questions === current.value.errors)
const canAnswer = computed(() => current.value?.state === 'checked' && imports.rows.some((r) => r.question))
/** The columns with content, and the title above the rows if it stands in for an organisation. */
const usedColumns = computed(() => Object.entries({ ...columns, section: t('imports.section') })
  .filter(([k]) => k === 'number' || k === 'name' || imports.rows.some((r) => r.cells[k])))
const missingGroups = computed(() => (current.value?.state === 'checked' ? current.value.missing_groups : undefined))
const severity = computed(() => {
  if (missingGroups.value || asks.value) return 'warn'
  if (!current.value || ['refused', 'stopped'].includes(current.value.state) || current.value.errors) return 'bad'
  const hasWarnings = current.value.warned || current.value.omitted?.length
  return imports.busy || hasWarnings ? 'warn' : 'good'
})

function stateKey(i: Import): string {
  if (missingGroups.value) return 'needs_groups'
  if (asks.value) return 'asks'
  if (i.state === 'checked' && i.errors) return 'wrong'
  if (i.state === 'checked' && i.warned) return 'warned'
  return i.state === 'done' && i.errors ? 'partly' : i.state
}
/** The values for the placeholders in the state's text. `same` counts the rows that changed nothing. */
const figures = (i: Import) => ({
  ...i,
  fresh: i.new,
  same: i.done - i.new - i.changed - i.errors,
  good: i.done - i.errors,
  why: i.error ? say('why', i.error, i.detail) : '',
})
/** The number that the person will have. Those of the address book alone mean nothing to people. */
const numberOf = (r: ImportLine) => (r.number && !inBook(r.number) ? r.number : r.cells.number)
const toggleOnlyFlagged = () => imports.turn(0, !imports.wrong)
function choose(e: Event): void {
  const input = e.target as HTMLInputElement
  if (input.files?.[0]) void imports.choose(input.files[0])
  input.value = '' // so that the same file can be chosen again
}
async function stop(): Promise<void> { if (await ask(t('imports.stopping'), t('imports.stop'), true)) await imports.stop() }
onMounted(() => void imports.follow())
</script>

<template>
  <div class="panel col grow body">
    <div class="row">
      <label class="choose">
        <input type="file" class="sr" accept=".xlsx,.csv,.txt,.xls" data-testid="import-file" :disabled="imports.busy" @change="choose" />
        <span class="chip on" aria-hidden="true">{{ current?.name || $t('imports.file') }}</span>
        <span class="sr">{{ $t('imports.file') }}</span>
      </label>
      <a :href="template" download="guantong.csv"><Icon name="down" /> {{ $t('imports.template') }}</a>
      <span class="grow dim">{{ $t('imports.columns', { list: Object.values(columns).join('、') }) }}</span>
      <button v-if="inProgress" class="danger" data-testid="import-stop" @click="stop">{{ $t('imports.stop') }}</button>
      <button v-else class="primary" data-testid="import-apply" :disabled="!ready" @click="imports.start()">
        {{ current?.rows ? $t('imports.apply', { n: current.rows }) : $t('imports.apply_none') }}
      </button>
    </div>
    <p v-if="ownPart" class="warn" data-testid="import-step"><Icon name="people" /> {{ $t(`people.step.${ownPart}`) }}</p>
    <p v-if="imports.sending" class="warn">{{ $t('imports.sending') }}</p>
    <template v-if="current">
      <p :class="severity" :role="severity === 'bad' ? 'alert' : 'status'" data-testid="import-state" :data-state="current.state">
        {{ $t(`imports.state.${stateKey(current)}`, figures(current)) }}
      </p>
      <MissingGroups v-if="missingGroups" :names="missingGroups" />
      <progress v-if="imports.busy" :max="current.rows || 1" :value="current.done" :aria-label="$t('imports.verdict')"></progress>
      <p v-if="current.sheets && !imports.busy" class="warn"><Icon name="print" /> {{ $t('imports.print', { n: current.sheets }) }}</p>
      <p v-if="current.left && ownPart" class="warn" data-testid="import-left">
        {{ $t(`people.step.left_${ownPart === 'objects' ? 'user' : 'unit'}`, { n: current.left }) }}
      </p>
      <OmittedList v-if="current.omitted?.length" :omitted="current.omitted" />
      <p v-if="current.sheet || current.ignored?.length" class="dim">
        <span v-if="current.sheet">{{ $t('imports.sheet', { name: current.worksheets?.join('、') ?? current.sheet }) }}</span> <span
          v-if="current.ignored?.length"
        >{{ $t('imports.ignored', { list: current.ignored.join('、') }) }}</span>
      </p>
      <AnswerBar v-if="canAnswer" />
      <div v-if="imports.rows.length || imports.wrong" class="row">
        <button v-if="flaggedRows || imports.wrong" class="ghost" :aria-pressed="imports.wrong" data-testid="import-wrong" @click="toggleOnlyFlagged">
          {{ imports.wrong ? $t('imports.all') : $t('imports.only_wrong', { n: flaggedRows }) }}
        </button>
        <span class="grow"></span>
        <template v-if="imports.pages.length > 1 || imports.next">
          <button class="ghost" :disabled="imports.pages.length < 2" @click="imports.turn(imports.pages.at(-2)!)">{{ $t('imports.before') }}</button>
          <button class="ghost" :disabled="!imports.next" @click="imports.turn(imports.next)">{{ $t('imports.after') }}</button>
        </template>
      </div>
      <div v-if="imports.rows.length" class="scroll"><table data-testid="import-preview">
        <thead>
          <tr>
            <th>{{ $t('imports.line') }}</th><th>{{ $t('imports.verdict') }}</th>
            <th v-for="[k, head] in usedColumns" :key="k">{{ head }}</th>
          </tr>
        </thead>
        <tbody><tr v-for="(r, i) in imports.rows" :key="i">
          <td class="num">{{ r.sheet }} {{ r.line }}</td>
          <td>
            <RowQuestion v-if="r.question && canAnswer" :question="r.question" />
            <span v-if="r.error && !(canAnswer && r.error === 'person_unclear')" class="bad">
              ✖ {{ say('why', r.error, r.detail, r) }}
            </span>
            <span v-else-if="!r.error" class="good">✓ {{ $t(`imports.action.${r.action}`) }}</span>
            <template v-for="w in r.warnings" :key="w.warning + w.detail">
              <ShadowNote v-if="w.warning === 'emergency_number'" :number="r.number" />
              <span v-else class="warn"><Icon name="warn" /> {{ say('warn', w.warning, w.detail, w) }}</span>
            </template>
          </td>
          <td v-for="[k] in usedColumns" :key="k" class="cell">{{ k === 'number' ? numberOf(r) : r.cells[k] }}</td>
        </tr></tbody></table></div>
    </template>
    <EmptyPanel v-else icon="people">{{ $t('imports.hint') }}</EmptyPanel>
  </div>
</template>

<style scoped>
.body { min-height: 0; } td .warn { margin-left: .5rem; } progress { width: 100%; } .choose { cursor: pointer; }
.cell { word-break: keep-all; }
.choose .chip { padding: .35rem .9rem; border-radius: var(--round); font-size: 1rem; }
.choose:focus-within .chip { outline: 3px solid var(--accent); }
</style>
