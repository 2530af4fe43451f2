<script setup lang="ts">
import { computed, onUnmounted, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useGateways } from '../gateways/store'
import GroupOptions from '../groups/GroupOptions.vue'
import { findRadio } from '../radios/number'
import { radioName } from '../radios/owners'
import { exactly, search } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useSites } from '../sites/store'
import { attempt } from '../ui/fault'
import NameList from '../ui/NameList.vue'
import { toast } from '../ui/toast'
import { telephone } from '../input/text'
import type { Num } from '../wire/types'
import { emergencyName, emergencyNumber } from './emergency'
import { outsideNumber } from './outside'
import { useCalls } from './store'

const props = defineProps<{ full?: boolean }>()
const { t } = useI18n()
const calls = useCalls()
const gateways = useGateways()
const record = useRecord()
const session = useSession()
const text = ref('')
const trunk = ref('')
const group = ref<Num>(0)
const halfDuplex = ref(false)
const withVideo = ref(false)
// The checkbox that marks a call as real during an exercise must not stay ticked once it is out of sight.
onUnmounted(() => { calls.nextIsReal = false })

watch(text, record.needNames)

/** An emergency number wins over a person here with the same digits. */
const emergency = computed(() => emergencyNumber(text.value, session.site?.emergency))
/** Only a system's name tells PDT:7012345 from a telephone's number with a label, such as 值班室:8062345. */
const radio = computed(() => findRadio(text.value, gateways.list.filter((g) => g.kind !== 'trunk').map((g) => g.name)))
const outside = computed(() => radio.value || outsideNumber(text.value))
/** The units, positions or duty rooms that the text may mean. Revoked units count only if nothing else matches. */
const matches = computed(() => {
  if (trunk.value || emergency.value) return []
  const all = [...record.unitList, ...record.positionList]
  const site = session.site?.number ?? 0
  const exact = exactly([...all, ...useSites().dutyRooms], text.value, site)
  const partial = () => [all, useSites().dutyRooms].map((list) => search(list, text.value, site)).find((list) => list.length) ?? []
  const found = exact.length || outside.value ? exact : partial() // digits are dialled as typed, never completed
  const valid = found.filter((o) => !record.units.get(o.number)?.revoked)
  return valid.length ? valid : found
})
const internal = computed<Num | undefined>(() => (matches.value.length === 1 ? matches.value[0].number : undefined))
const problem = computed(() => {
  if (internal.value || emergency.value) return ''
  if (matches.value.length) return t('calls.several', { n: matches.value.length })
  if (outside.value.length < 2) return t('calls.nobody')
  return session.has('dial_out') ? '' : t('calls.no_outside')
})
const buttonLabel = computed(() => {
  if (internal.value) return t('calls.call_name', { name: record.nameOf(internal.value) })
  if (emergency.value) return t('calls.call_name', { name: `${emergency.value} ${t(emergencyName(emergency.value))}` })
  if (radio.value) return t('calls.call_name', { name: radioName(radio.value) })
  const foundInLongerText = outside.value && outside.value !== telephone(text.value)
  return foundInLongerText ? t('calls.call_name', { name: outside.value }) : t('calls.dial')
})

const activeUnits = computed(() => record.unitList.filter((u) => !u.revoked))
async function dial() {
  if (problem.value) { toast(problem.value, 'error'); return }
  const kind = internal.value && record.units.get(internal.value)?.kind
  const target = internal.value ? { to: internal.value }
    : { digits: emergency.value ?? outside.value, ...(trunk.value && !radio.value ? { trunk: trunk.value } : {}) }
  const usesFloor = internal.value && kind !== 'phone' && halfDuplex.value
  const privateMode = usesFloor ? { floor: true } : {}
  const mode = group.value ? { group: group.value } : privateMode
  const video = withVideo.value ? { video: true } : {}
  const dialled = text.value
  if (!await attempt(() => calls.place({ ...target, ...mode, ...video })) || text.value !== dialled) return
  text.value = ''
  withVideo.value = false
}
</script>

<template>
  <form class="row" :class="{ full: props.full }" @submit.prevent="dial">
    <input v-model="text" class="grow" data-testid="dial-input" list="units" :placeholder="$t('calls.dial_hint')" :aria-label="$t('calls.dial_hint')" />
    <NameList id="units" :typed="text" :rows="activeUnits" :value="(u) => u.number" />
    <template v-if="props.full">
      <select v-if="session.site?.trunks?.length" v-model="trunk" :aria-label="$t('calls.trunk')">
        <option value="">{{ $t('calls.trunk_auto') }}</option>
        <option v-for="name in session.site.trunks" :key="name">{{ name }}</option>
      </select>
      <select v-model="group" :aria-label="$t('calls.into')">
        <option :value="0">{{ $t('calls.into_none') }}</option>
        <GroupOptions :chosen="group" :before="$t('calls.into')" />
      </select>
      <label class="inline"><input v-model="halfDuplex" type="checkbox" />{{ $t('calls.half') }}</label>
      <label v-if="session.has('talk_anywhere')" class="inline">
        <input v-model="withVideo" type="checkbox" data-testid="dial-video" />{{ $t('calls.video.with') }}
      </label>
    </template>
    <label v-if="calls.mayDeclareReal" class="inline real">
      <input v-model="calls.nextIsReal" type="checkbox" data-testid="call-real" />{{ $t('exercise.send_real') }}
    </label>
    <button v-if="full || text.trim()" class="primary" data-testid="dial-submit" :disabled="!text.trim()">
      {{ buttonLabel }}
    </button>
  </form>
</template>

<style scoped>
.full input.grow { flex: 1 1 100%; font-size: 1.3rem; min-height: 2.8rem; }
.real { flex: 1 1 100%; order: 1; }
</style>
