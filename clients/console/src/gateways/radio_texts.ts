// The page of gateways: stuck carriers, USRP bridges, repeaters that have moved, cards and data modems.

export const zh = {
  todo: {
    usrp_no_answer: '联系不上电台网桥，电台听不到本系统。请通知运维检查网桥程序和网络。',
    stuck: '有信号一直占着信道，其他电台无法通话。请查找按住不放的电台，或调高静噪。',
    misconfigured: '设备与配置不符，消息可能变慢或不通。请通知运维按所示原因修改。',
  },
  why: {
    sound_in: '没有任何声音输入：请检查声卡和“声音输入”', sound_out: '声音送不出去：请检查声卡和“声音输出”',
    line_rtp: '网关接了电话，但拒收我们的语音：请重启网关，并检查防火墙',
    bridge_gone: '网桥地址上没有程序在接收', card_busy: '卡正忙，暂时读不出收到的短信',
    group_missing: '所设的通话组本站没有，电台讲话无人能听到',
    channel_blocked: '信道被一个信号持续占用，已超过一分钟',
    repeater_moving: '中继台换了地址，原地址没有动静后即可登录',
    old_sentences: '终端用北斗二号协议上报，卡的等级不明：请改用北斗三号协议，或在“更多设置”中填写“每条报文的比特数”',
    other_card: '所填的本终端卡号与终端上报的不符，其他站点会发错地址',
    level_unknown: '卡的等级不明：请在该设备的“更多设置”中填写“每条报文的比特数”',
    no_broadcast_address: '卡没有上报通播地址：请在“更多设置”中填写“通播地址”，或取消“是本卡的下属卡”',
    modem_silent: '短波调制解调器没有应答：请重启它，并核对“命令端口”',
    call_refused: '短波调制解调器不接受本台呼号', kiss_type: '收到的数据帧类型不对：请把各台的 Mercury 升级到 1.9.11 或以上',
    frames_cut: '收到的数据帧被截断：请把各台的“包长”改小，数值见 guantong gateway list',
  },
  fact: { moved_from: '原地址', refused_address: '最近被拒的地址' },
  reason: { other_codec: '语音编码不支持', not_keyed: '没有发射标志的语音',
    for_other_cards: '发给其他卡的报文', other_kiss_type: '非数据帧' },
}

export const en: typeof zh = {
  todo: {
    usrp_no_answer: 'The bridge isn’t reached, so its radios hear nothing. Have its program and network checked.',
    stuck: 'Other radios can’t talk meanwhile. Look for a stuck key, or raise the squelch.',
    misconfigured: 'Messages may be slow or fail. Have the device or its settings changed as the reason says.',
  },
  why: {
    sound_in: 'No sound comes, not even silence: check the sound card and “Sound input”',
    sound_out: 'Our sound isn’t taken: check the sound card and “Sound output”',
    line_rtp: 'The gateway answers the call, but refuses our sound: restart it, and check the firewall',
    bridge_gone: 'Nothing listens at the bridge’s address',
    group_missing: 'This site lacks a group that its configuration names, so nobody hears its radios',
    channel_blocked: 'A signal has blocked the channel for over a minute',
    card_busy: 'The card is busy, so received texts can’t be read yet',
    repeater_moving: 'The repeater has a new address, and is let in when the old one stays silent',
    old_sentences: 'The card’s level is unknown in the sentences of BDS-2: use BDS-3, or fill in “Bits in a message”',
    other_card: 'The card’s number in its settings isn’t the terminal’s, so other sites write to another card',
    level_unknown: 'The card’s level is unknown: fill in “Bits in a message” under Further settings',
    no_broadcast_address: 'The card reports no broadcast address: fill it in, or mark no card as subordinate',
    modem_silent: 'The radio modem is silent: restart it, and check “Command port”',
    call_refused: 'The radio modem refuses our call sign',
    kiss_type: 'Frames arrive with the wrong KISS type: all stations need Mercury 1.9.11 or later',
    frames_cut: 'Frames arrive cut: lower “Bytes in a packet” at all stations, to what guantong gateway list shows',
  },
  fact: { moved_from: 'Earlier address', refused_address: 'Address refused last' },
  reason: { other_codec: 'unsupported codec', not_keyed: 'speech without the key',
    for_other_cards: 'messages for other cards', other_kiss_type: 'frames that aren’t data' },
}
