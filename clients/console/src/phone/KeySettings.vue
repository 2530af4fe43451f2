<script setup lang="ts">
import { onBeforeUnmount } from 'vue'
import { useSettings } from '../ui/settings'
import { buttonPossible } from './buttons'
import { tapped } from './hand'
import { useKeys } from './keys'
import { words } from './words'

// The talk key's settings. `tapped`: one tap starts talking and the next one stops. `keys.learning`: the next
// key pressed becomes the talk key. `keys.stopHeadset` is set while a headset's button is in use.
const keys = useKeys()
const settings = useSettings()
onBeforeUnmount(() => { keys.learning = false })
</script>

<template>
  <section>
    <h2>{{ words.keys.title }}</h2>
    <label><input v-model="tapped" type="checkbox" /><span>{{ words.keys.tap }}<small>{{ words.keys.tap_hint }}</small></span></label>
    <label>
      <input type="checkbox" :checked="!!keys.stopHeadset" data-testid="headset" @change="keys.headset(!keys.stopHeadset)" />
      <span>{{ words.keys.headset }}<small>{{ words.keys.headset_hint }}</small></span>
    </label>
    <button :class="{ on: keys.learning }" data-testid="learn" @click="keys.learning = !keys.learning">
      {{ keys.learning ? words.keys.learning : words.keys.key(settings.pttKey) }}
    </button>
    <button v-if="keys.button" data-testid="button" @click="keys.dropButton()">
      {{ (keys.button.there ? words.keys.button_on : words.keys.button_off)(keys.button.name) }}
    </button>
    <button v-else-if="buttonPossible()" data-testid="button" @click="keys.chooseButton()">{{ words.keys.button }}</button>
    <p v-else class="dim">{{ words.keys.button_none }}</p>
  </section>
</template>
