<script setup lang="ts">
import { computed, ref } from 'vue'
import { useAnnotations } from '../annotations/store'
import { captionOf } from '../annotations/symbols'
import { useDuty } from '../duty/store'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import NumberPicker from '../people/NumberPicker.vue'
import { now, stamp } from '../ui/time'
import { post } from '../wire/http'
import type { DisclosedGroup, DisclosedKind, Disclosure, DisclosureScope, Num, PartnerInfo } from '../wire/types'
import { kinds, lacks, readersOf } from './scope'
import { usePartners } from './store'

/** Asks for a disclosure, or for a joint group, which `joins` the partner's offer if there is one. */
const props = defineProps<{ partner: PartnerInfo; alone: boolean; joint?: boolean; joins?: DisclosedGroup }>()
const emit = defineEmits<{ close: [] }>()
const [duty, annotations, partners] = [useDuty(), useAnnotations(), usePartners()]
const HOUR_MS = 3600e3
const areas = computed(() => annotations.list.filter((a) => a.kind === 'area'))
const [incident, area, groups] = [ref(''), ref(''), ref<Num[]>([])]
/** Those who talk together must learn of each other's calls for help, so a joint group has them unless unticked. */
const ticked = ref<DisclosedKind[]>(props.joint ? ['alerts'] : [])
const [hours, hoursBack] = [ref(12), ref(1)]
const [write, talk, exercises, earlierOrders] = [ref(false), ref(false), ref(false), ref(false)]

const choice = computed(() => ({
  incident: incident.value || undefined, groups: groups.value,
  area: areas.value.find((a) => a.id === area.value)?.points,
}))
const writes = computed(() =>
  !!props.joint || (write.value && ticked.value.includes('messages') && !!groups.value.length))
const talks = computed(() => !!props.joint || (writes.value && talk.value))
const chosenKinds = computed(() => [...ticked.value, ...(talks.value ? ['messages', 'speech'] as const : [])]
  .filter((k) => !lacks(k, choice.value)))
/** Accounts that share a group read and hear each other there. */
const others = computed(() => {
  if (props.partner.link || !chosenKinds.value.includes('messages')) return []
  const accounts = partners.list.filter((p) => !p.link && p.id !== props.partner.id)
  const { reached, cutOff } =
    readersOf(accounts, partners.disclosures?.items ?? [], { groups: groups.value, marked: false, now: now.value })
  return [...reached, ...cutOff]
})
/** An area that was deleted meanwhile must not widen the disclosure. */
const ready = computed(() => chosenKinds.value.length > 0 && !!area.value === !!choice.value.area)

const ask = () => attempt(async () => {
  const scope: DisclosureScope = {
    ...choice.value, partner: props.partner.id, kinds: chosenKinds.value, joins: props.joins?.id,
    since: props.joint ? 0 : now.value - hoursBack.value * HOUR_MS, until: now.value + hours.value * HOUR_MS,
    write: writes.value, exercises: exercises.value,
    earlier_orders: (earlierOrders.value && chosenKinds.value.includes('messages')) || undefined,
  }
  const made = await post<Disclosure>('/disclosures', scope)
  emit('close')
  if (props.alone) await post(`/disclosures/${made.id}/approve`)
})
</script>

<template>
  <Modal
    :title="$t(joint ? 'partners.joint_with' : 'partners.disclose_to', { name: partner.name })" :wide="!joint" long
    @close="emit('close')"
  >
    <div class="form">
      <p v-if="joint" class="dim">
        {{ joins ? $t('partners.joins_hint', { name: joins.name }) : $t('partners.joint_hint') }}
      </p>
      <div class="field">
        <span>{{ $t('partners.groups') }}</span><NumberPicker v-model="groups" :kinds="['group']" :single="joint" />
      </div>
      <template v-if="!joint">
        <div class="form two">
          <label class="field">
            <span>{{ $t('partners.incident') }}</span>
            <select v-model="incident">
              <option value="">{{ $t('partners.unset') }}</option>
              <option v-for="x in duty.open" :key="x.id" :value="x.id">{{ x.title }}</option>
            </select>
          </label>
          <label class="field">
            <span>{{ $t('partners.area') }}</span>
            <select v-model="area">
              <option value="">{{ $t('partners.unset') }}</option>
              <option v-for="a in areas" :key="a.id" :value="a.id">{{ captionOf(a) || stamp(a.at) }}</option>
            </select>
          </label>
        </div>
        <div class="form kinds" role="group" :aria-label="$t('partners.shared')">
          <label v-for="k in kinds" :key="k">
            <input
              v-model="ticked" type="checkbox" :value="k" :disabled="!!lacks(k, choice)" :data-testid="`kind-${k}`"
            />
            {{ $t(`partners.kind.${k}`) }}
            <small v-if="lacks(k, choice)" class="dim">{{ $t(`partners.lacks.${lacks(k, choice)}`) }}</small>
          </label>
        </div>
        <label v-if="chosenKinds.includes('messages')">
          <input v-model="write" type="checkbox" data-testid="disclosure-write" /> {{ $t('partners.write') }}
        </label>
        <label v-if="writes && !partner.link">
          <input v-model="talk" type="checkbox" data-testid="kind-speech" /> {{ $t('partners.talk') }}
        </label>
        <p v-if="others.length" class="warn">{{ $t('partners.read_each_other', { names: others.join('、') }) }}</p>
      </template>
      <label v-for="k in joint ? ['alerts', 'locations'] : []" :key="k">
        <input v-model="ticked" type="checkbox" :value="k" :data-testid="`kind-${k}`" />
        {{ $t(`partners.with_joint.${k}`) }}
      </label>
      <small v-if="ticked.includes('alerts')" class="dim">{{ $t('partners.only_known_here') }}</small>
      <label v-if="chosenKinds.includes('messages')">
        <input v-model="earlierOrders" type="checkbox" data-testid="disclosure-earlier-orders" />
        {{ $t('partners.earlier_orders') }}
      </label>
      <label><input v-model="exercises" type="checkbox" /> {{ $t('partners.exercises') }}</label>
      <div class="form two">
        <label v-if="!joint" class="field">
          <span>{{ $t('partners.back') }}</span>
          <select v-model="hoursBack">
            <option v-for="n in [0, 1, 6, 24]" :key="n" :value="n">
              {{ $t(n ? 'partners.hours_back' : 'partners.from_now', { n }) }}
            </option>
          </select>
        </label>
        <label class="field">
          <span>{{ $t('partners.lasts') }}</span>
          <select v-model="hours">
            <option v-for="n in [1, 4, 12, 24, 72, 168]" :key="n" :value="n">{{ $t('partners.hours', { n }) }}</option>
          </select>
        </label>
      </div>
    </div>
    <template #actions>
      <button class="primary" :disabled="!ready" data-testid="disclosure-ask" @click="ask">
        {{ $t(alone ? 'partners.ask_alone' : 'partners.ask') }}
      </button>
    </template>
  </Modal>
</template>

<style scoped>
.form.kinds { grid-template-columns: repeat(auto-fill, minmax(12rem, 1fr)); }
</style>
