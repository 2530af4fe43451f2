<script setup lang="ts">
import { reactive, ref, shallowRef, watch } from 'vue'
import { useRecord } from '../record/store'
import { attempt, explain } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import UnitField from '../ui/UnitField.vue'
import { send } from '../wire/http'
import { newID } from '../wire/id'
import type { Num, RosterDoubt, RosterImport } from '../wire/types'
import ShiftTable from './ShiftTable.vue'

/** Shows what a file says, lets the user settle unclear names, and imports it. */
const props = defineProps<{ file: File }>()
const emit = defineEmits<{ close: []; saved: [name: string] }>()
const record = useRecord()
const options = reactive({ name: '', day: '08:00', night: '20:00' })
const chosen = ref<Record<string, Num | undefined>>({})
/** What the user says that unknown headings mean. Once asked, a heading stays in sight. */
const headings = ref<Record<string, string>>({})
const asked = reactive(new Map<string, RosterDoubt>())
const MEANINGS = ['日期', '结束日期', '月份', '星期', '班次', '岗位', '乡镇', '带班领导', '值班员', '白班', '夜班', '16:00-24:00', '不导入']
const preview = shallowRef<RosterImport>()
/** The open doubts and the settled ones, so that a choice stays in sight and can be changed. */
const doubts = shallowRef<RosterDoubt[]>([])
const failed = ref('')
const keyOf = (d: RosterDoubt) => `${d.roster}/${d.text}`
let newest = 0

async function upload(flags: Record<string, string>): Promise<RosterImport> {
  const q = new URLSearchParams({ ...options, ...flags })
  for (const [key, unit] of Object.entries(chosen.value)) if (unit) q.append('choose', `${unit}:${key}`)
  for (const [text, meaning] of Object.entries(headings.value)) if (meaning) q.append('heading', `${meaning}=${text}`)
  const headers = { 'Content-Type': 'application/octet-stream', 'Idempotency-Key': newID() }
  const reply = await send('POST', `/roster/import?${q.toString()}`, props.file, headers, 120000)
  return await reply.json() as RosterImport
}
async function check(): Promise<void> {
  const request = ++newest
  try {
    const reply = await upload({ check: '1' })
    if (request !== newest) return
    const found = reply.doubts ?? []
    for (const d of found) if (d.kind === 'column') asked.set(d.text, d)
    const settled = doubts.value.filter((d) => chosen.value[keyOf(d)])
    doubts.value = [...settled, ...found.filter((d) => d.kind !== 'column')].sort((a, b) => a.line - b.line)
    preview.value = reply
    failed.value = ''
  } catch (err) { if (request === newest) failed.value = explain(err) }
}
watch(() => options.name, () => { chosen.value = {} })
watch([options, chosen, headings], check, { immediate: true, deep: true })
const apply = () => attempt(async () => {
  preview.value = await upload({ partial: preview.value?.incomplete ? '1' : '0' })
  if (preview.value.applied) emit('saved', preview.value.rosters![0].name)
})
</script>

<template>
  <Modal wide long :title="`${$t('roster.import')} ${file.name}`" @close="emit('close')">
    <div class="col">
      <div class="row">
        <label v-for="key in (['name', 'day', 'night'] as const)" :key="key" class="field">
          <span>{{ $t(`roster.option.${key}`) }}</span><input v-model.lazy="options[key]" maxlength="20" />
        </label>
      </div>
      <p v-if="failed" class="bad" role="alert">{{ failed }}</p>
      <p v-else class="dim">{{ $t(preview ? 'roster.preview' : 'ui.loading') }}</p>
      <label v-for="[text, d] in asked" :key="text" class="row">
        <span class="grow" :class="headings[text] ? 'dim' : 'warn'">{{ d.sheet }} {{ $t('roster.doubt.column', { text }) }}</span>
        <input v-model.lazy.trim="headings[text]" list="roster-meanings" maxlength="30" :placeholder="$t('roster.meaning')" />
      </label>
      <datalist id="roster-meanings"><option v-for="m in MEANINGS" :key="m" :value="m" /></datalist>
      <div v-for="d in doubts" :key="d.kind + keyOf(d)" class="row">
        <span class="grow" :class="chosen[keyOf(d)] ? 'dim' : 'warn'">
          {{ d.sheet }} {{ $t('roster.line', { n: d.line }) }}{{ $t(`roster.doubt.${d.kind}`, { text: d.text }) }}
        </span>
        <button v-for="n in d.candidates" :key="n" class="small" @click="chosen[keyOf(d)] = n">
          {{ record.nameOf(n) }} {{ record.units.get(n)?.org }} {{ n }}
        </button>
        <UnitField
          v-if="d.roster" v-model="chosen[keyOf(d)]" book own :placeholder="$t('ui.find')" :aria-label="d.text"
        />
      </div>
      <details v-for="(r, i) in preview?.rosters" :key="r.name" :open="!i">
        <summary>{{ $t('roster.shifts', { name: r.name, n: r.shifts.length }) }}</summary>
        <ShiftTable :shifts="r.shifts" />
      </details>
    </div>
    <template #actions>
      <button
        class="primary" :disabled="!!failed || !preview?.rosters" data-testid="roster-apply" @click="apply"
      >
        {{ $t(preview?.incomplete ? 'roster.apply_partly' : 'roster.apply') }}
      </button>
    </template>
  </Modal>
</template>
