<script setup lang="ts">
import { onMounted, ref } from 'vue'
import ApprovalBar from '../security/ApprovalBar.vue'
import FileLink from '../security/FileLink.vue'
import HandOuts from '../security/HandOuts.vue'
import { useSession } from '../session/store'
import DateField from '../ui/DateField.vue'
import { attempt } from '../ui/fault'
import { day, fromField, stamp } from '../ui/time'
import { get, query } from '../wire/http'
import type { Audit, List } from '../wire/types'
import { action, detail, kinds, person, result, source, target } from './words'

const PAGE = 100
const session = useSession()
const who = ref('')
const since = ref('')
const until = ref('')
const kind = ref<keyof typeof kinds | ''>('')
const rows = ref<Audit[]>([])
const next = ref<string>()
const busy = ref(false)
let latestSearch = 0

/** Searches from the newest entry, or continues. A long log can take several requests. */
async function load(more = false) {
  const thisSearch = ++latestSearch
  const q = {
    newest: 1, who: who.value.trim(), since: fromField(since.value), until: fromField(until.value), kind: kind.value && kinds[kind.value], limit: PAGE,
  }
  busy.value = true
  await attempt(async () => {
    let found: Audit[] = []
    let cursor = more ? next.value : undefined
    do {
      const got = await get<List<Audit>>('/audit' + query({ ...q, cursor }))
      if (thisSearch !== latestSearch) return // another search has begun
      found = found.concat(got.items ?? [])
      cursor = got.next
    } while (cursor && found.length < PAGE)
    rows.value = more ? [...rows.value, ...found] : found
    next.value = cursor
  })
  if (thisSearch === latestSearch) busy.value = false
}
onMounted(() => load())
</script>

<template>
  <div class="page">
    <ApprovalBar v-if="session.me?.rules?.separate_admins" />
    <HandOuts v-if="session.me?.rules?.separate_admins" />
    <form class="row panel" data-always @submit.prevent="load()">
      <label class="field">
        <span>{{ $t('audit.by') }}</span>
        <input v-model="who" data-testid="audit-who" :placeholder="$t('audit.who_hint')" maxlength="64" />
      </label>
      <label class="field">
        <span>{{ $t('audit.kind') }}</span>
        <select v-model="kind" data-testid="audit-kind" @change="load()">
          <option value="">{{ $t('ui.all') }}</option>
          <option v-for="(_, k) in kinds" :key="k" :value="k">{{ $t(`audit.kinds.${k}`) }}</option>
        </select>
      </label>
      <label class="field"><span>{{ $t('journal.from') }}</span><DateField v-model="since" /></label>
      <label class="field"><span>{{ $t('journal.to') }}</span><DateField v-model="until" /></label>
      <button class="primary" data-testid="audit-search">{{ $t('ui.search') }}</button>
      <FileLink :path="'/audit/export' + query({ since: fromField(since), until: fromField(until) })" name="audit.csv">
        {{ $t('action.audit_export') }}
      </FileLink>
      <span v-if="busy" class="dim">{{ $t('ui.loading') }}</span>
    </form>
    <div class="panel scroll grow" tabindex="0">
      <table data-testid="audit">
        <thead>
          <tr>
            <th>{{ $t('ui.time') }}</th><th>{{ $t('audit.by') }}</th><th>{{ $t('audit.action') }}</th>
            <th>{{ $t('audit.target') }}</th><th>{{ $t('audit.result') }}</th><th>{{ $t('audit.detail') }}</th>
            <th>{{ $t('audit.source') }}</th><th>{{ $t('audit.seq') }}</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="a in rows" :key="a.seq">
            <td class="num" :title="day(a.at)">{{ stamp(a.at) }}</td><td>{{ person(a) }}</td><td>{{ action(a) }}</td><td>{{ target(a) }}</td>
            <td :class="a.result === 'ok' ? 'good' : 'bad'">{{ a.result === 'ok' ? '✓' : '✖ ' + result(a) }}</td>
            <td>{{ detail(a) }}</td><td class="num">{{ source(a) }}</td><td class="num dim" :title="`${$t('audit.hash')} ${a.hash}`">{{ a.seq }}</td>
          </tr>
        </tbody>
      </table>
      <p v-if="!rows.length && !busy" class="empty">{{ $t('audit.none') }}</p>
      <button v-if="next" data-testid="audit-more" :disabled="busy" @click="load(true)">{{ $t('audit.earlier') }}</button>
    </div>
  </div>
</template>

<style scoped>form { align-items: flex-end; }</style>
