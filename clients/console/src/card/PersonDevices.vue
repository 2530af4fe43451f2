<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { ago } from '../map/words'
import { digitsOf, isDevice } from '../radios/number'
import RadioRow from '../radios/RadioRow.vue'
import { useRadios } from '../radios/store'
import { useLink } from '../session/link'
import Icon from '../ui/Icon.vue'
import { now } from '../ui/time'
import { useReading } from '../warnings/reading'
import type { Device, List, Num, Radio } from '../wire/types'

/** The card's rows for a person's radios and other devices. */
const props = defineProps<{ unit: Num }>()
const LOW_BATTERY = 20
const { t } = useI18n()
const link = useLink()
const { value: allDevices } = useReading<List<Device>>(() => `/units/${props.unit}/devices`)
const reading = useRadios().mayList ? useReading<List<Radio>>(() => `/radios?unit=${props.unit}`) : undefined
/**
 * The server lists the latest first. Here a radio keeps its place, so that a click doesn't hit another. A bare number
 * is listed in every system, so the systems that can do nothing come last.
 */
const radios = computed(() => [...reading?.value.value?.items ?? []]
  .sort((a, b) => Number(!a.can) - Number(!b.can) || digitsOf(a).localeCompare(digitsOf(b))))
const stale = computed(() => !link.up || !!reading?.failed.value)
const devices = computed(() => (allDevices.value?.items ?? []).filter((d) => !radios.value.some((r) => isDevice(r, d))))
const hasNumber = (d: Device) => !!d.label && (d.kind === 'radio' || d.kind === 'beidou')
const nameOf = (d: Device) => t(`people.via.${d.kind}`) + (hasNumber(d) ? ` ${d.label}` : '')
</script>

<template>
  <template v-if="radios.length">
    <dt>{{ $t('radios.title') }}</dt>
    <dd><RadioRow v-for="r in radios" :key="digitsOf(r)" :radio="r" :stale="stale" /></dd>
  </template>
  <template v-if="devices.length || !radios.length">
    <dt>{{ $t('card.devices') }}</dt>
    <dd data-testid="card-devices">
      <span v-for="(d, i) in devices" :key="i" class="chip" :class="d.online ? 'good' : 'dim'" :title="d.label">
        {{ nameOf(d) }} {{ $t(d.online ? 'presence.online' : 'presence.offline') }}
        <b v-if="d.battery !== undefined" :class="{ bad: d.battery <= LOW_BATTERY }">
          <Icon name="battery" /> {{ d.battery }}%
          {{ d.online ? (d.charging ? $t('card.charging') : '') : ago(now - (d.battery_at ?? 0)) }}
        </b>
      </span>
      <template v-if="!devices.length">–</template>
    </dd>
  </template>
</template>
