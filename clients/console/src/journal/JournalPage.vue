<script setup lang="ts">
import DateField from '../ui/DateField.vue'
import Icon from '../ui/Icon.vue'
import { computed, ref, watch } from 'vue'
import GroupOptions from '../groups/GroupOptions.vue'
import { find, fullNumber } from '../record/find'
import OrderHistory from '../groups/OrderHistory.vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import LongList from '../ui/LongList.vue'
import NameList from '../ui/NameList.vue'
import { fromField, now, span, toField } from '../ui/time'
import type { Burst, Num } from '../wire/types'
import { base, follow, query } from '../wire/http'
import BurstRow from './BurstRow.vue'
import { play } from './player'

const record = useRecord()
const session = useSession()
const group = ref<Num | ''>('')
const talker = ref('')
const from = ref(toField(now.value - 8 * 3600e3))
const to = ref('')
/** The selected end minute is included. */
const until = computed(() => { const minute = fromField(to.value); return minute && minute + 59_999 })
const autoAdvance = ref(false)
const fetched = ref(new Map<string, Burst>())
const busy = ref(false)
const PAGE = 200
const more = ref(false)

const talkers = computed(() => find(record.unitList, talker.value, session.site?.number ?? 0))
const talkerNumber = computed<Num | undefined>(() => {
  if (talkers.value.length) return talkers.value.length === 1 ? talkers.value[0].number : undefined
  return fullNumber(talker.value, session.site?.number ?? 0) // deleted units have talked, too
})
/** The typed talker is unknown or ambiguous. Then nothing is listed, rather than everybody's bursts. */
const unclear = computed(() => {
  if (!talker.value.trim() || talkerNumber.value) return undefined
  return talkers.value.length ? 'several' : 'nobody'
})
function matchesFilter(b: Burst): boolean {
  if (unclear.value) return false
  if (group.value && !b.groups?.includes(group.value)) return false
  if (talkerNumber.value && b.talker !== talkerNumber.value) return false
  return b.start >= (fromField(from.value) ?? 0) && b.start <= (until.value ?? Infinity)
}
const shown = computed(() => [...new Map([...fetched.value, ...record.bursts]).values()].filter(matchesFilter).sort((a, b) => b.start - a.start))
const length = computed(() => shown.value.reduce((n, b) => n + b.duration_ms, 0))

async function load(older = false) {
  if (unclear.value) return
  busy.value = true
  const before = older ? shown.value.at(-1)?.id : undefined
  await attempt(async () => {
    const got = await record.loadBursts({
      group: group.value || undefined, talker: talkerNumber.value, from: fromField(from.value), to: until.value, before, limit: PAGE,
    }, PAGE)
    more.value = got.length >= PAGE
    fetched.value = new Map([...(older ? fetched.value : []), ...got.map((b) => [b.id, b] as const)])
  })
  busy.value = false
}
watch([group, talkerNumber, from, to], () => void load(), { immediate: true })
const nextCallbacks = new Map<string, () => void>()
/** Returns a callback that plays the following burst. It is cached, because a new function would redraw the row. */
function next(after: Burst): () => void {
  const known = nextCallbacks.get(after.id)
  if (known) return known
  const playNext = () => {
    const b = shown.value[shown.value.findIndex((x) => x.id === after.id) - 1] // the list has the newest first
    if (autoAdvance.value && b) void play(b, 0, next(b))
  }
  nextCallbacks.set(after.id, playNext)
  return playNext
}
const withVideo = ref(false)
/** Without an end time, the export runs to the end of this minute, because its URL is built before the click. */
const range = computed(() => ({
  from: fromField(from.value), to: until.value ?? Math.ceil(now.value / 60000) * 60000, groups: group.value || undefined, video: withVideo.value || undefined,
}))
/** The export of what the page shows, and the archive of everything in that period, with hashes. */
const exportPath = computed(() => `/export${query({ ...range.value, sound: 1, talker: talkerNumber.value })}`)
const archivePath = computed(() => `/export${query(range.value)}`)
/** The name that the server gives these files. A file from another node must be named here. */
function exportName(): string {
  const minute = (ms?: number) => (ms ? `_${toField(ms).replace('T', '_').replace(':', '')}` : '')
  return `guantong${minute(range.value.from)}_to${minute(range.value.to)}.zip`
}
function showLastMinutes(minutes: number) { from.value = toField(now.value - minutes * 60e3); to.value = '' }
</script>

<template>
  <div class="page">
    <form class="row panel" data-always @submit.prevent="load()">
      <label class="field">
        <span>{{ $t('journal.group') }}</span>
        <select v-model="group" data-testid="journal-group"><option value="">{{ $t('ui.all') }}</option><GroupOptions :chosen="group" /></select>
      </label>
      <label class="field">
        <span>{{ $t('journal.talker') }}</span>
        <input v-model="talker" list="talkers" :placeholder="$t('journal.talker_hint')" />
        <NameList id="talkers" :typed="talker" :rows="record.unitList" :value="(u) => u.name" />
      </label>
      <label class="field"><span>{{ $t('journal.from') }}</span><DateField v-model="from" /></label>
      <label class="field"><span>{{ $t('journal.to') }}</span><DateField v-model="to" /></label>
      <button type="button" class="small" data-testid="journal-last" @click="showLastMinutes(10)">{{ $t('duty.last_ten') }}</button>
      <div class="row rest">
        <label class="inline"><input v-model="autoAdvance" type="checkbox" />{{ $t('journal.through') }}</label>
        <span class="grow dim">{{ busy ? $t('ui.loading') : $t('journal.sum', { n: shown.length, length: span(length) }) }}</span>
        <label v-if="session.has('export')" class="inline">
          <input v-model="withVideo" type="checkbox" data-testid="export-pictures" />{{ $t('duty.with_video') }}
        </label>
        <a
          v-if="session.has('export')" class="export" data-testid="archive" :title="$t('duty.archive_hint')" :href="base + archivePath" download
          @click="follow($event, archivePath, exportName())"
        >
          {{ $t('duty.archive') }}
        </a>
        <a
          v-if="session.has('export') && !unclear" class="export" data-testid="export" :href="base + exportPath" download
          @click="follow($event, exportPath, exportName())"
        >
          <Icon name="down" /> {{ $t('duty.sound') }}
        </a>
      </div>
    </form>
    <OrderHistory v-if="session.has('replay_all')" :from="fromField(from)" :to="until" :group="group" />
    <div class="panel scroll grow">
      <LongList v-slot="{ row: b }" :rows="shown" :by="(b) => b.id" :step="8"><BurstRow :burst="b" :next="next(b)" /></LongList>
      <p v-if="!shown.length" class="empty" data-testid="journal-none">{{ $t(unclear ? `journal.${unclear}` : 'journal.none', { n: talkers.length }) }}</p>
      <button v-if="more && !unclear" @click="load(true)">{{ $t('journal.older') }}</button>
    </div>
  </div>
</template>

<style scoped>
form { align-items: flex-end; gap: .8rem; } .rest { flex: 1 0 auto; min-height: 2.2rem; }
.export { border-radius: .4rem; padding: .35rem .8rem; text-decoration: none; background: var(--quiet); color: inherit; }
</style>
