<script setup lang="ts">
import KeysTab from '../security/KeysTab.vue'
import SecurityTab from '../security/SecurityTab.vue'
import Icon from '../ui/Icon.vue'
import { computed, onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSession } from '../session/store'
import { useRecord } from '../record/store'
import { useSheets } from './sheets'
import MembersTab from './MembersTab.vue'
import ObjectTab from './ObjectTab.vue'
import Sheets from './Sheets.vue'
import BaseMapsTab from '../basemaps/BaseMapsTab.vue'
import EmblemTab from '../emblem/EmblemTab.vue'
import EquipmentTab from '../equipment/EquipmentTab.vue'
import ImportTab from '../imports/ImportTab.vue'
import { useImports } from '../imports/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import RulesTab from '../reports/RulesTab.vue'
import LinksTab from '../situation/LinksTab.vue'
import TakDevicesTab from '../tak/DevicesTab.vue'
import TownshipsTab from '../townships/TownshipsTab.vue'
import { kinds } from './kinds'

const { t } = useI18n()
const session = useSession()
const record = useRecord()
const tab = ref('users')
const sheets = useSheets()
const imports = useImports()
/** The account sheets made on this page, plus those of imports that wait at the server. */
const unprintedCount = computed(() => sheets.list.filter((c) => !c.imported).length + imports.waiting)
onMounted(() => void imports.follow())
/** Shows this page's account sheets, and those of imports, which the server keeps until printing. */
async function openSheets(): Promise<void> {
  const loaded = await attempt(async () => {
    const madeHere = sheets.list.filter((c) => !c.imported)
    sheets.list = [...madeHere, ...(await imports.sheets())]
  })
  if (loaded) tab.value = 'sheets'
}
async function discardSheets(): Promise<void> {
  const confirmed = await ask(t('sheets.sure'), t('sheets.forget'), true)
  if (!confirmed) return
  const markedAsPrinted = await imports.printed(sheets.list)
  if (!markedAsPrinted) return
  sheets.list = []
  tab.value = 'users'
}
const tabs = computed(() => [
  ...kinds.filter((k) => session.has(k.right)).map((k) => k.id),
  ...(session.has('admin_objects') ? ['members', 'equipment', 'townships', 'reports', 'basemaps', 'emblem'] : []),
  'import',
  ...(session.has('admin_users') ? ['screens', 'program_keys', 'tak', 'security'] : []),
])
/** The security administrator gets only their own groups, so a count of groups would mislead. */
const counts = computed(() => t(session.has('admin_objects') ? 'admin.counts' : 'admin.unit_count', {
  u: record.ownUnits.filter((u) => !u.into).length, g: record.groups.size,
}))
const shown = computed(() => (tabs.value.includes(tab.value) ? tab.value : tabs.value[0]))
const kind = computed(() => kinds.find((k) => k.id === shown.value))
</script>

<template>
  <div class="page">
    <h1 class="sr noprint">{{ $t('nav.admin') }}</h1>
    <nav class="row noprint" role="tablist">
      <button
        v-for="k in tabs" :key="k" role="tab" :aria-selected="tab !== 'sheets' && shown === k" :class="{ on: tab !== 'sheets' && shown === k }"
        :data-testid="`admin-${k}`" @click="tab = k"
      >
        {{ $t($te(`admin.${k}`) ? `admin.${k}` : `${k}.title`) }}
      </button>
      <span class="grow"></span>
      <span class="dim">{{ counts }}</span>
      <button v-if="unprintedCount" class="primary" data-testid="sheets-open" @click="openSheets">
        <Icon name="print" /> {{ $t('sheets.waiting', { n: unprintedCount }) }}
      </button>
    </nav>
    <Sheets v-if="tab === 'sheets'" :list="sheets.list" @done="discardSheets" />
    <ImportTab v-else-if="shown === 'import'" />
    <MembersTab v-else-if="shown === 'members'" />
    <EquipmentTab v-else-if="shown === 'equipment'" />
    <TownshipsTab v-else-if="shown === 'townships'" />
    <RulesTab v-else-if="shown === 'reports'" />
    <BaseMapsTab v-else-if="shown === 'basemaps'" />
    <EmblemTab v-else-if="shown === 'emblem'" />
    <LinksTab v-else-if="shown === 'screens'" />
    <KeysTab v-else-if="shown === 'program_keys'" />
    <TakDevicesTab v-else-if="shown === 'tak'" />
    <SecurityTab v-else-if="shown === 'security'" />
    <ObjectTab v-else-if="kind" :key="kind.id" :kind="kind" @credentials="sheets.list.push(...$event)" />
  </div>
</template>
