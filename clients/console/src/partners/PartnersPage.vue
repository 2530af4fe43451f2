<script setup lang="ts">
import { storeToRefs } from 'pinia'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useAlerts } from '../alerts/store'
import { useMap } from '../map/store'
import { useRecord } from '../record/store'
import { ask } from '../ui/ask'
import { attempt, reasonText } from '../ui/fault'
import { stamp } from '../ui/time'
import { del } from '../wire/http'
import type { DisclosedGroup, ID, PartnerInfo, PartnerRefusal } from '../wire/types'
import DisclosureDialog from './DisclosureDialog.vue'
import DisclosureItem from './DisclosureItem.vue'
import LinkChip from './LinkChip.vue'
import PartnerDialog from './PartnerDialog.vue'
import PictureView from './PictureView.vue'
import { usePartners } from './store'

/** The partners: what each may see, exactly what it sees, and what its site shows us. */
const { t } = useI18n()
const map = useMap()
const partners = usePartners()
const { list, failed, disclosures, chosenID, tab: wantedTab } = storeToRefs(partners)
const { load, disclosuresOf, waiting } = partners
void load()

const chosen = computed(() => list.value.find((p) => p.id === chosenID.value) ?? list.value[0])
const isJoined = (g: DisclosedGroup) => disclosuresOf(chosen.value).some((d) => d.joins === g.id && !d.ended)
const refusalOf = ({ count, at, reason }: PartnerRefusal) =>
  t('partners.refused', { n: count, at: stamp(at), why: reasonText(reason) })

const tabs = computed(() => ['disclosures', 'preview', ...(chosen.value?.link ? ['received'] : [])])
const tab = computed(() => (tabs.value.includes(wantedTab.value) ? wantedTab.value : 'disclosures'))
const adding = ref(false)
const asking = ref<{ partner: PartnerInfo; joint?: boolean; joins?: DisclosedGroup }>()
function asked(): void { asking.value = undefined; wantedTab.value = 'disclosures'; void load() }
function added(id: ID): void { chosenID.value = id; void load() }

async function remove(p: PartnerInfo): Promise<void> {
  const callers = useAlerts().open.filter((a) => p.devices?.includes(a.unit)).map((a) => useRecord().nameOf(a.unit))
  const question = [
    callers.length && t('partners.remove_callers', { names: callers.join('、') }),
    p.devices && t('partners.remove_devices', { n: p.devices.length }), t('partners.remove_sure', { name: p.name }),
  ].filter(Boolean).join('\n')
  if (!(await ask(question, t('partners.remove'), true))) return
  await attempt(() => del(`/partners/${p.id}`))
  await load()
}
</script>

<template>
  <div class="page partners">
    <section class="panel col side">
      <button class="primary" data-testid="partner-add" @click="adding = true">{{ $t('partners.add') }}</button>
      <div class="scroll col">
        <button
          v-for="p in list" :key="p.id" class="row one" :class="{ on: p.id === chosen.id }"
          :aria-pressed="p.id === chosen.id" @click="chosenID = p.id"
        >
          <b class="ellipsis">{{ p.name }}</b>
          <LinkChip v-if="!failed" :partner="p" />
          <span v-if="p.link?.alerts" class="chip bad">{{ $t('partners.kind.alerts') }} {{ p.link.alerts }}</span>
          <span v-if="waiting(p)" class="chip warn">{{ $t('partners.stage.waits') }} {{ waiting(p) }}</span>
        </button>
      </div>
    </section>
    <section class="panel col grow main">
      <p v-if="failed" class="empty bad" role="alert">{{ failed }}</p>
      <p v-else-if="!chosen" class="empty">{{ $t('partners.none') }}</p>
      <template v-else>
        <header class="row">
          <h2 class="grow ellipsis">{{ chosen.name }}</h2>
          <button data-testid="disclose" @click="asking = { partner: chosen }">{{ $t('partners.disclose') }}</button>
          <button v-if="chosen.link" data-testid="joint" @click="asking = { partner: chosen, joint: true }">
            {{ $t('partners.joint') }}
          </button>
          <button @click="remove(chosen)">{{ $t('partners.remove') }}</button>
        </header>
        <span v-if="chosen.accepted_by" class="dim">
          {{ $t('partners.accepted_by', { name: chosen.accepted_by }) }}
        </span>
        <span v-if="chosen.refused" class="bad" data-testid="partner-refused">
          {{ refusalOf(chosen.refused) }}
        </span>
        <div class="row">
          <div class="segments">
            <button
              v-for="x in tabs" :key="x" :class="{ on: tab === x }" :aria-pressed="tab === x"
              :data-testid="`partner-tab-${x}`" @click="wantedTab = x"
            >
              {{ $t(`partners.tab.${x}`) }}
            </button>
          </div>
          <span v-if="chosen.link?.offers" class="chip warn">
            {{ $t('partners.offers', { list: chosen.link.offers.slice(0, 3).join('、') }) }}
          </span>
        </div>
        <div v-if="tab === 'disclosures'" class="scroll">
          <DisclosureItem
            v-for="d in disclosuresOf(chosen)" :key="d.id" :item="d" :partner="chosen" :rules="disclosures!"
            @changed="load"
          />
          <p v-if="!disclosuresOf(chosen).length" class="empty">{{ $t('partners.nothing') }}</p>
        </div>
        <PictureView v-else-if="tab === 'preview'" :key="chosen.id" :path="`/partners/${chosen.id}/preview`" />
        <PictureView
          v-else :key="`from ${chosen.id}`" :path="`/partners/${chosen.id}/received`" :atlas="map.ground.atlas"
        >
          <template #group="{ group }">
            <button
              v-if="group.talk && !group.joins && !isJoined(group)" class="primary" data-testid="joint-join"
              @click="asking = { partner: chosen, joint: true, joins: group }"
            >
              {{ $t('partners.join') }}
            </button>
          </template>
        </PictureView>
      </template>
    </section>
    <PartnerDialog v-if="adding" @added="added" @close="adding = false" />
    <DisclosureDialog v-if="asking" v-bind="asking" :alone="!!disclosures?.alone" @close="asked" />
  </div>
</template>

<style scoped>
.partners { flex-direction: row; }
.side, .main { min-height: 0; padding: var(--space-3); }
.side { flex: 0 0 17rem; min-width: 0; }
.one { flex: none; justify-content: flex-start; padding: var(--space-2); text-align: left; }
.one b { width: 100%; }
h2 { margin: 0; }
</style>
