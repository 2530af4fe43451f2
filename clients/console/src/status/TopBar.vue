<script setup lang="ts">
import Icon from '../ui/Icon.vue'
import { computed } from 'vue'
import { useMessages } from '../messages/store'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import KeysDialog from '../ui/KeysDialog.vue'
import { currentName, useMenu } from '../ui/menu'
import { keysOf } from '../ui/pagekeys'
import SettingsDialog from '../ui/SettingsDialog.vue'
import { clock, day, now } from '../ui/time'
import { useUi } from '../ui/ui'
import { go } from '../ui/view'
import { useVoice } from '../voice/store'
import { diskLow } from './disk'
import { cause } from './faults'
import StatusPanel from './StatusPanel.vue'
import { useStatus } from './store'

const session = useSession()
const link = useLink()
const voice = useVoice()
const messages = useMessages()
const status = useStatus()
const ui = useUi()
const menu = useMenu()

const trouble = computed(() => cause(status.status))
const lowDisk = computed(() => diskLow(status.status))
const diskFreePercent = computed(() => (status.status?.disk_total
  ? Math.round((100 * status.status.disk_free) / status.status.disk_total)
  : undefined))
/** One light while everything works, else one for each problem. */
const allWorks = computed(() => link.up && voice.connected && voice.mic === 'ready' && !trouble.value)
</script>

<template>
  <header class="top">
    <strong class="name">贯通</strong>
    <span class="site ellipsis">
      {{ session.site?.name }}<small
        v-if="(session.site?.nodes?.length ?? 0) > 1" data-testid="at-node"
        :title="$t('nodes.at', { node: link.node })"
      >{{ link.node }}</small>
    </span>
    <nav :aria-label="$t('nav.label')">
      <button
        v-for="({ name, badge }, i) in menu" :key="name" :class="{ on: name === currentName }"
        :aria-current="name === currentName ? 'page' : undefined" :data-testid="`nav-${name}`" :title="keysOf(i)"
        @click="go(name)"
      >
        {{ $t(`nav.${name}`) }}<b v-if="badge?.count" :class="{ urgent: badge.urgent }">{{ badge.count }}</b>
      </button>
    </nav>
    <span class="grow"></span>
    <button v-if="messages.unsentIn.length" class="danger" data-testid="unsent" @click="messages.open(messages.unsentIn[0]); go('messages')">
      {{ $t('messages.unsent', { n: messages.unsentIn.length }) }}
    </button>
    <button class="lights plain" data-testid="status-open" :title="$t('status.title')" @click="ui.status = true">
      <span v-if="allWorks" class="good">● {{ $t('light.well') }}</span>
      <span v-if="link.up && trouble && (!lowDisk || status.status?.faults)" class="warn trouble" data-testid="trouble">▲ {{ trouble }}</span>
      <span v-if="!link.up" class="bad">✖ {{ $t('light.link') }}</span>
      <span
        data-testid="media-state" :data-connected="voice.connected" :data-connected-at="voice.connectedAt || undefined"
        :class="voice.connected ? 'good' : 'bad'"
      >
        {{ voice.connected ? '' : `✖ ${$t('light.media')}` }}
      </span>
      <span :class="voice.mic === 'ready' ? 'good' : 'bad'" data-testid="mic-state" :data-mic="voice.mic">
        {{ voice.mic === 'ready' ? '' : `✖ ${$t('light.mic')}` }}
      </span>
      <span
        v-if="diskFreePercent !== undefined && lowDisk" :class="lowDisk === 'disk_reserve' ? 'bad' : 'warn'"
      >{{ $t('light.disk', { n: diskFreePercent }) }}</span>
    </button>
    <button class="who" data-testid="seat-open" @click="go('positions')">
      <span>{{ session.me?.unit.name || session.name }}</span><small>{{ session.position ? session.position.name : $t('positions.none') }}</small>
    </button>
    <button class="plain help" :aria-label="`? ${$t('keys.title')}`" :title="$t('keys.title')" data-testid="keys-open" @click="ui.keys = true">?</button>
    <button class="plain" :aria-label="$t('settings.title')" data-testid="settings-open" @click="ui.settings = true"><Icon name="gear" /></button>
    <time class="clock"><b>{{ clock(now) }}</b><small>{{ day(now) }}</small></time>
    <SettingsDialog v-if="ui.settings" @close="ui.settings = false" />
    <KeysDialog v-if="ui.keys" @close="ui.keys = false" />
    <StatusPanel v-if="ui.status" @close="ui.status = false" />
  </header>
</template>

<style scoped>
.top { display: flex; align-items: center; gap: .6rem; padding: .3rem .8rem; background: var(--panel); border-bottom: 1px solid var(--line); min-height: 3rem; }
.name { font-size: 1.3rem; letter-spacing: .12em; color: var(--accent); white-space: nowrap; }
.site { max-width: 12rem; color: var(--dim); }
.site small { display: block; font-size: .8rem; line-height: 1.1; }
nav { display: flex; flex-wrap: wrap; gap: .15rem; margin-left: .4rem; }
nav button { background: none; border-color: transparent; padding: .3rem .6rem; font-size: 1.05rem; }
nav button.on { background: var(--on); border-color: var(--accent); }
nav b { margin-left: .35rem; background: var(--wait); color: var(--wait-ink); border-radius: 1rem; padding: 0 .4rem; font-size: .85rem; }
nav b.urgent { background: var(--bad); color: var(--bad-ink); }
.help { font-weight: 700; padding: .3rem .5rem; }
.lights {
  white-space: nowrap; display: flex; align-items: center; gap: .45rem; font-size: .95rem; padding: .2rem .4rem;
}
.lights span:empty { display: none; }
/* On two lines it is as narrow as 正常, so that the menu keeps its one line. */
.trouble { max-width: 3.4em; white-space: normal; line-height: 1.15; font-weight: 600; }
.who { display: grid; line-height: 1.15; text-align: left; padding: .15rem .6rem; }
.who small { color: var(--dim); }
.clock { display: grid; text-align: right; line-height: 1.1; } .clock b { font-size: 1.25rem; } .clock small { color: var(--dim); font-size: .8rem; }
@media (max-width: 1500px) {
  .site { max-width: 8rem; } nav { gap: 0; } nav button { padding: .3rem .42rem; } .clock small { display: none; } .lights { gap: .45rem; }
  /* Counts sit on the corners, so that the menu keeps its one line. */
  nav button { position: relative; } nav b { position: absolute; top: -.35rem; right: -.25rem; z-index: 1; padding: 0 .3rem; line-height: 1.2; }
  :lang(en) nav button { padding: .3rem .35rem; font-size: .98rem; }
}
</style>
