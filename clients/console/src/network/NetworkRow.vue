<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useAnnotations } from '../annotations/store'
import { useCard } from '../card/store'
import { musterBelow } from '../groups/muster'
import { maintains } from '../health/address'
import { useMap } from '../map/store'
import { useMessages } from '../messages/store'
import { dutyRoomOf } from '../record/find'
import { useSession } from '../session/store'
import { useSites } from '../sites/store'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { marks } from '../ui/level'
import { stamp } from '../ui/time'
import { go } from '../ui/view'
import type { Branch } from './rows'
import { inWords, levelOf } from './rows'
import SiteReport from './SiteReport.vue'

const props = defineProps<{ branch: Branch; open: boolean }>()
const emit = defineEmits<{ toggle: [] }>()
const { t } = useI18n()
const [sites, annotations, session] = [useSites(), useAnnotations(), useSession()]
const s = computed(() => props.branch.site)
const pin = computed(() => annotations.pinOf(`site:${s.value.site}`))
function showOnMap(): void { if (pin.value) useMap().show([pin.value], `s${s.value.site}`) }

const making = ref(false)
async function writeBelow(): Promise<void> {
  making.value = true
  await attempt(async () => {
    useMessages().writeTo(await musterBelow(t('network.group_below', { site: s.value.name }), s.value.site))
    go('messages')
  })
  making.value = false
}
</script>

<template>
  <div :data-site="s.site" :data-state="s.state">
    <div class="name" :style="{ paddingLeft: `${s.depth * 1.1}rem` }">
      <button
        v-if="branch.below" class="plain small fold" :aria-expanded="open"
        :aria-label="$t('network.unfold', { site: s.name })" @click="emit('toggle')"
      ><Icon :name="open ? 'unfolded' : 'folded'" /></button>
      <span v-else class="fold"></span>
      <div>
        <b>{{ s.name }}</b> <span class="num">{{ s.site }}</span>
        <button v-if="pin" class="plain small pin" :title="$t('network.on_map')" @click="showOnMap">
          <Icon name="place" />
        </button>
        <button
          v-if="s.state !== 'here' && sites.members.has(s.site)" class="plain small pin" data-testid="duty-room"
          @click="useCard().open(dutyRoomOf(s.site))"
        >{{ $t('links.duty_room') }}</button>
        <button
          v-if="branch.below && (s.below || s.state === 'here') && session.has('patch')"
          class="plain small pin" :disabled="making"
          :title="$t('network.write_below_hint', { site: s.name })" @click="writeBelow"
        >{{ $t('network.write_below') }}</button>
        <small v-if="branch.below">
          <span class="dim">{{ $t('network.below', { n: branch.below }) }}</span>
          <span v-if="branch.cut" class="bad"> · {{ $t('network.filter.cut') }} {{ branch.cut }}</span>
          <span v-if="branch.attention" class="warn">
            · {{ $t('network.filter.attention') }} {{ branch.attention }}
          </span>
        </small>
      </div>
    </div>
    <div>
      <span :class="levelOf(s)">
        {{ marks[levelOf(s)] }} {{ inWords([s.silence ?? s.state], 'network.state', 'sites.state') }}
      </span>
      {{ s.since ? $t('network.since', { at: stamp(s.since) }) : '' }}
      <small v-if="s.behind" class="dim">{{ $t('network.behind', { site: sites.nameOf(s.behind) }) }}</small>
    </div>
    <div>
      {{ inWords(s.bearers, 'sites.bearer') }}
      <small v-if="s.via">{{ $t('network.via', { site: sites.nameOf(s.via) }) }}</small>
      <small v-if="s.thin" class="warn">{{ $t('network.thin') }}</small>
      <small v-if="s.broken" class="warn">
        {{ $t('network.broken', { list: inWords(s.broken, 'sites.bearer') }) }}
      </small>
    </div>
    <div>
      <template v-if="s.waiting">{{ $t('network.waiting', { n: s.waiting }) }}</template>
      <small v-if="s.urgent" class="bad">{{ $t('network.urgent', { n: s.urgent }) }}</small>
      <small v-if="s.unsent" :class="{ dim: s.stale }">{{ $t('network.unsent', { n: s.unsent }) }}</small>
    </div>
    <div>{{ maintains() ? s.release : '' }}<SiteReport :site="s" /></div>
  </div>
</template>

<style scoped>
.name { display: flex; align-items: center; } .fold { flex: none; width: 1.8rem; padding: 0; } small { display: block; }
.name .pin { min-height: 1.5rem; padding: 0 var(--space-1); color: var(--accent); }
</style>
