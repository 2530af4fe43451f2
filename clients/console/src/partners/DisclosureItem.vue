<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useAnnotations } from '../annotations/store'
import { useDuty } from '../duty/store'
import { useMap } from '../map/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { now, stamp } from '../ui/time'
import { del, post } from '../wire/http'
import type { Disclosure, DisclosureList, PartnerInfo } from '../wire/types'
import { kindsInWords, stageOf } from './scope'

/** One disclosure in words, with what a dispatcher can do about it. */
const props = defineProps<{ item: Disclosure; partner: PartnerInfo; rules: DisclosureList }>()
const emit = defineEmits<{ changed: [] }>()
const { t } = useI18n()
const [record, duty, session, map] = [useRecord(), useDuty(), useSession(), useMap()]
const note = ref('')
const stage = computed(() => stageOf(props.item, now.value))
const needsOther = computed(() => props.item.by === session.me?.user?.name && !props.rules.alone)
const overdue = computed(() => now.value >= props.item.at + props.rules.wait_ms)

/** A disclosure in force reaches nobody while its link is down, or the other side hasn't joined. */
const status = computed((): [key: string, tone: string] => {
  const { link } = props.partner
  if (stage.value !== 'in_force') return [stage.value, stage.value === 'waits' ? 'warn' : '']
  if (link && !link.up) return ['no_link', 'bad']
  if (!link || !props.item.kinds.includes('speech')) return ['in_force', 'good']
  return link.joined?.some((n) => props.item.groups?.includes(n)) ? ['joined', 'good'] : ['unjoined', 'warn']
})
/** A disclosure keeps only the corners, so the name is known while the drawing is unchanged. */
const areaName = computed(() => {
  const corners = JSON.stringify(props.item.area)
  const drawing = useAnnotations().list.find((a) => a.kind === 'area' && JSON.stringify(a.points) === corners)
  return t('partners.area_of', { n: props.item.area?.length }) + (drawing?.text ?? '')
})
const bounds = computed(() => {
  const d = props.item
  const title = duty.open.find((x) => x.id === d.incident)?.title ?? t('partners.gone_incident')
  return [
    d.incident && `${t('partners.incident')} ${title}`,
    d.groups?.length && `${t('partners.groups')} ${d.groups.map((n) => record.nameOf(n)).join('、')}`,
    d.write && t('partners.write'), !props.partner.link && d.kinds.includes('speech') && t('partners.talk'),
    d.earlier_orders && t('partners.earlier_orders'), d.exercises && t('partners.exercises'),
  ].filter(Boolean).join(' · ')
})

const approve = () => attempt(async () => {
  await post(`/disclosures/${props.item.id}/approve`, { note: note.value })
  emit('changed')
})
const withdraw = () => attempt(async () => {
  const isJoint = props.partner.link && props.item.kinds.includes('speech')
  const question = (isJoint ? t('partners.ends_joint') : '') + t('partners.withdraw_sure')
  if (await ask(question, t('partners.withdraw'), true)) await del(`/disclosures/${props.item.id}`)
  emit('changed')
})
</script>

<template>
  <article class="row" :data-testid="`disclosure-${stage}`">
    <div class="grow">
      <b>{{ kindsInWords(item) }}</b>
      <span class="chip" :class="status[1]">{{ $t(`partners.stage.${status[0]}`) }}</span>
      <div>{{ bounds }} <a v-if="item.area" href="#dispatch" @click="map.region = item.area">{{ areaName }}</a></div>
      <div class="dim">
        {{ stamp(item.since ?? item.at) }} – {{ stamp(item.ended ?? item.until) }}
        · {{ $t('partners.asked_by', { name: record.personOf(item.by) }) }}
        <template v-if="item.approved">
          · {{ $t('partners.approved_by', { name: item.approved.name }) }} {{ item.approved.note }}
        </template>
        <template v-if="item.ended_by">
          · {{ $t('partners.ended_by', { name: record.personOf(item.ended_by) }) }}
        </template>
      </div>
    </div>
    <template v-if="stage === 'waits'">
      <span v-if="needsOther && !overdue" class="dim">{{ $t('partners.needs_other') }}</span>
      <template v-else>
        <input
          v-if="needsOther" v-model="note" maxlength="40" :placeholder="$t('partners.why')"
          :aria-label="$t('partners.why')"
        />
        <button
          class="primary" :disabled="needsOther && !note.trim()" data-testid="disclosure-approve"
          @click="approve"
        >
          {{ $t(needsOther ? 'partners.go_ahead' : 'partners.approve') }}
        </button>
      </template>
    </template>
    <button
      v-if="stage === 'waits' || stage === 'in_force'" data-testid="disclosure-withdraw"
      @click="withdraw"
    >
      {{ $t('partners.withdraw') }}
    </button>
  </article>
</template>

<style scoped>
article { padding: var(--space-2) 0; border-top: 1px solid var(--line); }
b { margin-right: var(--space-2); }
</style>
