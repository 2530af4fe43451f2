<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { siteOf } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import { stamp } from '../ui/time'
import type { Group, GroupRequest, Overlay } from '../wire/types'
import { del, post } from '../wire/http'
import { changed } from './condition'
import { useSites } from './store'

/**
 * Lists other sites' requests to change our groups, and our overlays. An overlay is a change made here to
 * another site's group, which that site has to accept or refuse.
 */
const record = useRecord()
const session = useSession()
const sites = useSites()
const { t, te } = useI18n()
const mayEdit = computed(() => session.has('patch') || session.has('admin_objects'))
const requests = computed(() => [...record.requests.values()].filter((r) => r.state === 'pending').sort((a, b) => a.at - b.at))
const overlays = computed(() => [...record.overlays.values()].sort((a, b) => a.at - b.at))
const notes = ref<Record<string, string>>({})
const key = (r: GroupRequest) => `${r.group}/${r.site}`
const homeName = (o: Overlay) => sites.nameOf(siteOf(o.group))

function value(g: Group, field: keyof Group): string {
  const v = g[field]
  if (v === true || v === false) return v ? '✓' : '✗'
  if (v === undefined || v === '') return '—'
  return field !== 'priority' && te(`${field}.${v}`) ? t(`${field}.${v}`) : String(v)
}
const diff = (from: Group, to: Group) =>
  changed(from, to).map((f) => t('edits.change', { field: te(`field.${f}`) ? t(`field.${f}`) : f, from: value(from, f), to: value(to, f) })).join('；')
const answer = (r: GroupRequest, accept: boolean) =>
  attempt(() => post(`/groups/${r.group}/requests/${r.site}`, { id: r.id, accept, note: notes.value[key(r)] ?? '' }))
const end = (o: Overlay) => attempt(() => del(`/groups/${o.group}/overlay`))
</script>

<template>
  <section v-if="requests.length || overlays.length" class="panel edits" data-testid="edit-list">
    <article v-for="r in requests" :key="key(r)" class="row" :data-testid="`request-${r.group}-${r.site}`">
      <b class="warn">▲ {{ $t('edits.asks', { site: sites.nameOf(r.site), group: record.nameOf(r.group) }) }}</b>
      <span>{{ diff(record.groups.get(r.group) ?? r.seen, r.wanted) || $t('edits.nothing') }}</span><small class="dim">{{ r.by }} {{ stamp(r.at) }}</small>
      <span class="grow"></span>
      <template v-if="mayEdit">
        <input v-model="notes[key(r)]" :placeholder="$t('edits.note')" maxlength="40" />
        <button class="primary" :data-testid="`request-${r.group}-${r.site}-accept`" @click="answer(r, true)">{{ $t('edits.accept') }}</button>
        <button :data-testid="`request-${r.group}-${r.site}-refuse`" @click="answer(r, false)">{{ $t('edits.refuse') }}</button>
      </template>
    </article>
    <article v-for="o in overlays" :key="o.group" class="row" :data-testid="`overlay-${o.group}`" :data-state="o.state">
      <b :class="o.state === 'refused' ? 'bad' : o.state === 'accepted' ? 'good' : 'warn'">{{ $t('edits.local') }} · {{ $t(`edits.state.${o.state}`) }}</b>
      <b>{{ record.nameOf(o.group) }}</b><span>{{ diff(o.state === 'pending' || o.state === 'refused' ? o.home : o.wanted, o.wanted) }}</span>
      <span class="dim">
        {{ o.state === 'pending'
          ? $t(o.overtaken ? 'edits.overtaken' : 'edits.waits', { site: homeName(o) })
          : $t('edits.answered', { site: homeName(o), by: o.answered ?? '', at: stamp(o.answer_at ?? 0) }) }}<template v-if="o.note">：{{ o.note }}</template>
      </span>
      <span class="grow"></span>
      <button v-if="mayEdit" class="small" :data-testid="`overlay-${o.group}-end`" @click="end(o)">
        {{ o.state === 'pending' ? $t('edits.withdraw') : $t('edits.seen') }}
      </button>
    </article>
  </section>
</template>

<style scoped>
.edits { display: grid; gap: .4rem; } .edits input { min-width: 8rem; width: 12rem; }
</style>
