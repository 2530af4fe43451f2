<script setup lang="ts">
import { computed, watch, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import { useCard } from '../card/store'
import { useLeftOut } from '../groups/leftout'
import { usePeople } from '../people/store'
import { useRecord } from '../record/store'
import { isElsewhere, nameWithSite } from '../sites/person'
import { useStatus } from '../status/store'
import type { Alert } from '../wire/types'
import { useAlerts } from './store'
import { supportOf, teamNames } from './support'

/** Names the teams that are in a group with an alert's sender. A click opens that group's history, unless `plain`. */
const props = defineProps<{ alert: Alert; plain?: boolean }>()
const [record, people, card] = [useRecord(), usePeople(), useCard()]
const [alerts, status, { t }] = [useAlerts(), useStatus(), useI18n()]
const group = computed(() => supportOf(props.alert)?.number)
const leftOut = useLeftOut()
watchEffect(() => { if (group.value) void record.needMembers(group.value) })
watch(group, (n) => { if (n) leftOut.load(n).catch(() => undefined) }, { immediate: true })
const teams = computed(() => {
  const atDesks = [props.alert.acked_by, alerts.takerOf(props.alert), ...record.positionList.map((p) => p.occupant)]
  const others = [props.alert.unit, ...atDesks.map((user) => record.people.get(user ?? ''))]
  const helpers = people.membersOf.get(group.value ?? 0)?.filter((unit) => !others.includes(unit)) ?? []
  const offline = helpers.filter((unit) => !status.online(unit) && !isElsewhere(unit)).map(record.nameOf).join('、')
  const names = leftOut.of([group.value ?? 0]).map((unit) => nameWithSite(unit)).join('、')
  return teamNames(helpers) + (offline ? t('alerts.support_offline', { names: offline }) : '')
    + (names && t('alerts.support_left_out', { names }))
})
</script>

<template>
  <b v-if="group && plain">{{ $t('alerts.support', { teams: teams || '–' }) }}</b>
  <button v-else-if="group" class="link" data-testid="support" @click="card.open(group)">
    {{ $t('alerts.support', { teams: teams || '–' }) }}
  </button>
</template>

<style scoped>button { display: block; font-weight: 600; white-space: normal; }</style>
